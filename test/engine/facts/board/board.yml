- name: reads what the kernel shows
  fact: board
  printed: "bios_vendor=SeaBIOS\nbios_date=04/01/2014\nproduct_name=Standard PC\nsys_vendor=QEMU\nchassis_type=1\nproduct_serial=\n"
  facts:
    {
      ansible_bios_vendor: SeaBIOS,
      ansible_bios_date: 04/01/2014,
      ansible_product_name: Standard PC,
      ansible_system_vendor: QEMU,
      ansible_form_factor: Other,
      ansible_product_serial: NA,
      ansible_board_name: NA,
    }
- name: knows nothing where the kernel shows nothing
  fact: board
  printed: ""
  facts: { ansible_bios_vendor: NA, ansible_form_factor: NA, ansible_system_vendor: NA }
