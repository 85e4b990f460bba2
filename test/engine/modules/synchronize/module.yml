- name: copies what is in a folder
  params: { src: site/, dest: /srv/www }
  controller: { site/index: hello }
  expect: { status: changed, after: { files: { /srv/www/index: { content: hello } } } }
- name: refuses an option that it does not understand
  params: { src: site/, dest: /srv/www, rsync_opts: [--backup] }
  expect: { status: failed, message: "rsync_opts: --backup is not supported" }
