# The driver comes from the distribution's archive, so `cluster-os usb` says that it needs internet.
- {title: the NVIDIA driver}
