- name: fetches a file that is not there
  params: { url: "http://h/tool", dest: /srv/d/f }
  state: { files: { /srv/d/x: { content: "" } }, asks: [{ match: "h/tool", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: changed, result: { status_code: 200, url: http://h/tool, msg: OK (4 bytes), checksum_src: 389cc6b7ae5a659383eab5dfc253764eccf84732, checksum_dest: null, size: 4, dest: /srv/d/f, state: file, mode: "0644" }, changes: [write /srv/d/f] , again: unknown }
- name: leaves a file that the server has no newer one of
  params: { url: "http://h/tool", dest: /srv/d/f }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "If-Modified-Since: Tue, 14 Nov 2023", stdout: "0 1 26 0 da39a3ee5e6b4b0d3255bfef95601890afd80709 d41d8cd98f00b204e9800998ecf8427e - e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 -\n\nHTTP/1.1 304 Not Modified\n" }] }
  expect: { status: ok, result: { status_code: 304, msg: "HTTP Error 304: Not Modified", dest: /srv/d/f } }
- name: sets the attributes of a file that stays
  params: { url: "http://h/tool", dest: /srv/d/f, mode: "0600" }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "h/tool", stdout: "0 1 26 0 da39a3ee5e6b4b0d3255bfef95601890afd80709 d41d8cd98f00b204e9800998ecf8427e - e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 -\n\nHTTP/1.1 304 Not Modified\n" }] }
  expect: { status: changed, result: { mode: "0600" }, after: { files: { /srv/d/f: { mode: "0600" } } } }
- name: fetches another content with force
  params: { url: "http://h/tool", dest: /srv/d/f, force: true }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "Cache-Control: no-cache", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: changed, result: { checksum_src: 389cc6b7ae5a659383eab5dfc253764eccf84732 }, again: unknown }
- name: finds the same content with force
  params: { url: "http://h/tool", dest: /srv/d/f, force: true }
  state: { files: { /srv/d/f: { content: "new\n" } }, asks: [{ match: "h/tool", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: ok, result: { checksum_dest: 389cc6b7ae5a659383eab5dfc253764eccf84732, status_code: 200 } }
- name: leaves a file that has the checksum
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c" }
  state: { files: { /srv/d/f: { content: "new\n" } }, asks: [] }
  expect: { status: ok, result: { msg: file already exists } }
- name: fetches a file whose checksum is another
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c" }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "h/tool", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: changed, again: unknown }
- name: fails when what came has another checksum
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:00" }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "h/tool", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: failed, message: /did not match 00; it was 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c/ }
- name: reads the checksum from a list
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:http://h/SUMS" }
  state: { files: { /srv/d/f: { content: "new\n" } }, asks: [{ match: "h/SUMS", stdout: "0 1 16 73 c69c5bdf9c2862ac2572858048ad1b1993a5e76c 5866520f5268e478dfe13f147c8716f9 - af7a75136e951b79ab1881c4bd6b63a332a5f44cdb32d3de905675e3772f8d1d -\n\nHTTP/1.1 200 OK\n7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c  ./tool\n" }] }
  expect: { status: ok, result: { msg: file already exists } }
- name: takes a list of one digest alone for the file's
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:http://h/SUMS" }
  state: { files: { /srv/d/f: { content: "new\n" } }, asks: [{ match: "h/SUMS", stdout: "0 1 16 65 c69c5bdf9c2862ac2572858048ad1b1993a5e76c 5866520f5268e478dfe13f147c8716f9 - af7a75136e951b79ab1881c4bd6b63a332a5f44cdb32d3de905675e3772f8d1d -\n\nHTTP/1.1 200 OK\n7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977D4C\n" }] }
  expect: { status: ok, result: { msg: file already exists } }
- name: reads a list in BSD style from a file of the host
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:file:///srv/d/SUMS" }
  state: { files: { /srv/d/f: { content: "new\n" }, /srv/d/SUMS: { content: "SHA256 (other) = 00\nSHA256 (tool) = 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c\n" } }, asks: [] }
  expect: { status: ok, result: { msg: file already exists } }
- name: names a list that the host lacks
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: "sha256:file:///srv/d/SUMS" }
  state: { files: { /srv/d/f: { content: "new\n" } }, asks: [] }
  expect: { status: failed, message: /the checksum file .srv.d.SUMS does not exist/ }
- name: misses the file in a list
  params: { url: "http://h/other", dest: /srv/d/f, checksum: "sha256:http://h/SUMS" }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [{ match: "h/SUMS", stdout: "0 1 16 73 c69c5bdf9c2862ac2572858048ad1b1993a5e76c 5866520f5268e478dfe13f147c8716f9 - af7a75136e951b79ab1881c4bd6b63a332a5f44cdb32d3de905675e3772f8d1d -\n\nHTTP/1.1 200 OK\n7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c  ./tool\n" }] }
  expect: { status: failed, message: /Unable to find a checksum for file 'other'/ }
- name: refuses a checksum without an algorithm
  params: { url: "http://h/tool", dest: /srv/d/f, checksum: abc }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [] }
  expect: { status: failed, message: /checksum must be ALGORITHM:DIGEST/ }
- name: takes the name of the address in a folder
  params: { url: "http://h/tool", dest: /srv/d }
  state: { files: { /srv/d/x: { content: "" } }, asks: [{ match: "h/tool", stdout: "0 1 34 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Length: 4\n" }] }
  expect: { status: changed, result: { dest: /srv/d/tool } , again: unknown }
- name: takes the server's name without its folders
  params: { url: "http://h/tool", dest: /srv/d }
  state: { files: { /srv/d/x: { content: "" } }, asks: [{ match: "h/tool", stdout: "0 1 80 4 389cc6b7ae5a659383eab5dfc253764eccf84732 9cd599a3523898e6a12e13ec787da50a - 7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c -\n\nHTTP/1.1 200 OK\nContent-Disposition: attachment; filename=\"../../etc/given.txt\"\n" }] }
  expect: { status: changed, result: { dest: /srv/d/given.txt }, again: unknown }
- name: cannot tell in check mode what a server that refuses will say
  params: { url: "http://h/tool", dest: /srv/d/f }
  state: { files: { /srv/d/x: { content: "" } }, asks: [{ match: "h/tool", stdout: "0 1 23 1 11f6ad8ec52a2984abaafd7c3b516503785c2072 9dd4e461268c8034f5c8564e155c67a6 - 2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881 -\n\nHTTP/1.1 404 Not Found\n" }] }
  expect: { status: unknown, message: '/HTTP Error 404: Not Found/' }
- name: needs the folder
  params: { url: "http://h/tool", dest: /none/f }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [] }
  expect: { status: failed, message: Destination /none does not exist }
- name: takes no other kind of address
  params: { url: "ftp://h/tool", dest: /srv/d/f }
  state: { files: { /srv/d/f: { content: "old\n" } }, asks: [] }
  expect: { status: failed, message: /url must begin with http/ }
- name: keeps the password of a URL out of its messages
  params: { url: "http://ada:hidden@h/tool", dest: /srv/d/f }
  state: { files: { /srv/d/x: { content: "" } }, asks: [{ match: "h/tool", stdout: "0 1 33 0 da39a3ee5e6b4b0d3255bfef95601890afd80709 d41d8cd98f00b204e9800998ecf8427e - e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 -\n\nHTTP/1.1 404 Not Found\n" }] }
  expect: { status: unknown, message: '/^http:..h.tool cannot be fetched/' }
