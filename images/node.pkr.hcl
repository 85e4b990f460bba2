# A cloud image in, the node image out. build.ts sets the variables. Packer 1.6.6 reads this file
# alone; newer versions also need plugins.pkr.hcl.
variable "base_image" { type = string }
variable "base_sha256" { type = string }
variable "disk_size" { type = string }
# The folder of this build: user-data, meta-data, the key that they admit, and the inventory.
variable "work" { type = string }
variable "images" { type = string }
variable "cluster_os" { type = string }
variable "ssh_port" { type = number }
variable "accelerator" { type = string }
variable "cpu" { type = string }
# "on" cuts the guest off from every network.
variable "restrict" { type = string }

source "qemu" "node" {
  iso_url              = var.base_image
  iso_checksum         = "sha256:${var.base_sha256}"
  disk_image           = true
  disk_size            = var.disk_size
  format               = "raw"
  disk_discard         = "unmap"
  disk_cache           = "unsafe"
  accelerator          = var.accelerator
  memory               = 2048
  headless             = true
  vnc_bind_address     = "127.0.0.1"
  cd_files             = ["${var.work}/user-data", "${var.work}/meta-data"]
  cd_label             = "cidata"
  boot_wait            = "1s"
  host_port_min        = var.ssh_port
  host_port_max        = var.ssh_port
  ssh_username         = "packer"
  ssh_private_key_file = "${var.work}/key"
  ssh_timeout          = "45m"
  # A slow guest lets handshakes time out, and each counts as a refusal.
  ssh_handshake_attempts = 1000
  shutdown_command       = "sudo sh /var/tmp/seal"
  shutdown_timeout       = "20m"
  output_directory       = "${var.work}/out"
  vm_name                = "node.raw"
  qemuargs = [
    ["-cpu", var.cpu],
    ["-serial", "file:${var.work}/console.log"],
    # Packer's own forward would listen on every address of the build machine.
    ["-netdev", "user,id=user.0,restrict=${var.restrict},hostfwd=tcp:127.0.0.1:${var.ssh_port}-:22"],
    ["-device", "virtio-net,netdev=user.0"],
    ["-device", "virtio-rng-pci"],
  ]
}

build {
  sources = ["source.qemu.node"]

  provisioner "shell-local" {
    environment_vars = ["CLUSTER_OS=${var.cluster_os}", "IMAGES=${var.images}", "WORK=${var.work}"]
    inline           = ["\"$CLUSTER_OS\" run \"$IMAGES/provision.yml\" -i \"$WORK/inventory.yml\""]
  }

  provisioner "file" {
    source      = "${var.images}/seal"
    destination = "/var/tmp/seal"
  }
}
