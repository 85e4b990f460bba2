name: quorum
version: 1.0.0
controller: controller.py
servers: {sizes: [1, 3], replace_after: 10m}
remove: remove.yml
