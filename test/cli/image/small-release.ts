// A script that makes release/n.img.zst and its installer: enough to write a stick, not to boot it.
export const SMALL_RELEASE = `(mkdir release && cd release || exit; echo image > n.img.zst; truncate -s 3M n-installer.img
printf 'label: gpt\\nn-installer.img15: start=1MiB, size=1MiB, type=uefi\\n' | sfdisk -q n-installer.img
sha256sum n* > SHA256SUMS)`

export const STICK_TOOLS = { sfdisk: 'fdisk', 'mkfs.vfat': 'dosfstools', mcopy: 'mtools' }
