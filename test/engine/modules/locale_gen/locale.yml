- name: switches a locale on and makes it
  params: { name: de_CH.UTF-8 }
  state: { files: { /etc/locale.gen: { content: "# de_CH ISO-8859-1\n# de_CH.UTF-8 UTF-8\n# en_US.UTF-8 UTF-8\n" } }, asks: [{ match: locale -a, stdout: "C\nC.utf8\n" }] }
  expect: { status: changed, changes: [write /etc/locale.gen, make the locales], result: { name: de_CH.UTF-8, msg: OK }, after: { files: { /etc/locale.gen: { content: "# de_CH ISO-8859-1\nde_CH.UTF-8 UTF-8\n# en_US.UTF-8 UTF-8\n" } } } }
- name: leaves one that is made, however it is spelled
  params: { name: [de_CH.UTF-8, en_US.utf8] }
  state: { files: { /etc/locale.gen: { content: "de_CH.UTF-8 UTF-8\n# en_US.utf8 UTF-8\n" } }, asks: [{ match: locale -a, stdout: "C\nde_CH.utf8\nen_US.utf8\n" }] }
  expect: { status: ok }
- name: switches one off
  params: { name: de_CH.UTF-8, state: absent }
  state: { files: { /etc/locale.gen: { content: "de_CH.UTF-8 UTF-8\n" } }, asks: [{ match: locale -a, stdout: "de_CH.utf8\n" }] }
  expect: { status: changed, script: [locale-gen --purge], after: { files: { /etc/locale.gen: { content: "# de_CH.UTF-8 UTF-8\n" } } } }
- name: refuses one that there is not
  params: { name: xx_YY.UTF-8 }
  state: { files: { /etc/locale.gen: { content: "# de_CH.UTF-8 UTF-8\n" } } }
  expect: { status: failed, message: "the host does not support the locale xx_YY.UTF-8" }
- name: says which package is missing
  params: { name: de_CH.UTF-8 }
  expect: { status: failed, message: /install the package locales/ }
