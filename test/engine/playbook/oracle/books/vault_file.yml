# args: --vault-password-file parts/vault-password
- hosts: h1
  gather_facts: false
  vars_files: ["parts/sealed.yml"]
  vars:
    inline: !vault |
      $ANSIBLE_VAULT;1.1;AES256
      65646334653164663836656230663934373535633565643066643234326335373131303936383734
      3934313834303063646235343935616261663733663263380a346632373839653032363132666461
      31366233323437663934373931663037643432626635356239396164313162636563303130323639
      3766663366633833650a643761383864663564656637343831646436656635396333633966666230
      3730
  tasks:
    - debug: { msg: "{{ sealed_number + 1 }} {{ sealed_text | length }} {{ inline | length }}" }
    - copy: { src: "parts/sealed.yml", dest: "{{ work }}/opened" }
    - copy: { src: "parts/sealed.yml", dest: "{{ work }}/kept", decrypt: false }
