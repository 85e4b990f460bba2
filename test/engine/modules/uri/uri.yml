- name: sends nothing in check mode
  params: { url: "http://h/" }
  state: {}
  expect: { status: unknown, run: { argv: [/bin/sh, -s] } }
- name: tells an answer with JSON
  params: { url: "http://h/" }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, result: { status: 200, url: "http://h/", msg: OK (15 bytes), redirected: false, json: { a: [1, 2.5] }, content_type: application/json, x_two: y, cookies: { c: "1" }, cookies_string: c=1 }, lacks: [content] }
- name: tells the content when asked
  params: { url: "http://h/", return_content: true }
  state: {}
  answers: [{ stdout: "0 1 41 5 aaf4c61ddcc5e8a2dabede0f3b482cd9aea9434d 5d41402abc4b2a76b9719d911017c592 - 2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824 -\n\nHTTP/1.1 200 OK\nContent-Type: text/plain\nhello" }]
  expect: { status: ok, result: { content: hello, msg: OK (unknown bytes) }, lacks: [json] }
- name: reads the content in the charset that the reply names
  params: { url: "http://h/", return_content: true }
  state: {}
  answers: [{ stdout: "0 1 63 2 aaf4c61ddcc5e8a2dabede0f3b482cd9aea9434d 5d41402abc4b2a76b9719d911017c592 - 2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824 -\n\nHTTP/1.1 200 OK\nContent-Type: text/plain; charset=windows-1251\né" }]
  expect: { status: ok, result: { content: Г© } }
- name: reads it as UTF-8 if that charset is unknown
  params: { url: "http://h/", return_content: true }
  state: {}
  answers: [{ stdout: "0 1 63 2 aaf4c61ddcc5e8a2dabede0f3b482cd9aea9434d 5d41402abc4b2a76b9719d911017c592 - 2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824 -\n\nHTTP/1.1 200 OK\nContent-Type: text/plain; charset=no-such-page\né" }]
  expect: { status: ok, result: { content: é } }
- name: fails on a status that is not wanted
  params: { url: "http://h/", return_content: true }
  state: {}
  answers: [{ stdout: "0 1 48 4 a6dfdeaa3a44a4c52d44284847d7160892b4017e 50c1f58be7f5e47e0f53d64c094783c2 - 283bb9deef02e6843abfb538efa1eca70801bd8a701c3f98191e123496339247 -\n\nHTTP/1.1 404 Not Found\nContent-Type: text/plain\ngone" }]
  expect: { status: failed, message: "Status code was 404 and not [200]: HTTP Error 404: Not Found", result: { status: 404, content: gone } }
- name: takes the statuses that are wanted
  params: { url: "http://h/", status_code: [200, 404] }
  state: {}
  answers: [{ stdout: "0 1 48 4 a6dfdeaa3a44a4c52d44284847d7160892b4017e 50c1f58be7f5e47e0f53d64c094783c2 - 283bb9deef02e6843abfb538efa1eca70801bd8a701c3f98191e123496339247 -\n\nHTTP/1.1 404 Not Found\nContent-Type: text/plain\ngone" }]
  expect: { status: ok, result: { status: 404 } }
- name: tells that no server is there
  params: { url: "http://h/" }
  state: {}
  answers: [{ stdout: "7 0 0 0 x y - z -\n\n" }]
  expect: { status: failed, message: "/^Status code was -1 and not .200.: Request failed: /", result: { status: -1 } }
- name: writes a structure as JSON
  params: { url: "http://h/", method: post, body_format: json, body: { a: [1, ü], b: true } }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, run: { stdin: '/header = "Content-Type: application.json"[^]*request = "POST"/' } }
- name: writes a form
  params: { url: "http://h/", method: POST, body_format: form-urlencoded, body: { a: [x, "y z"], b: 1 } }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, run: { stdin: "/YT14JmE9eSt6JmI9MQ==/" } }
- name: writes a form of pairs
  params: { url: "http://h/", method: POST, body_format: form-urlencoded, body: [[a, x], [a, "y z"], [b, 1]] }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, run: { stdin: "/YT14JmE9eSt6JmI9MQ==/" } }
- name: refuses a structure without a format
  params: { url: "http://h/", body: { a: 1 } }
  state: {}
  expect: { status: failed, message: a body that is not a string needs body_format json or form-urlencoded }
- name: sends a password before it is asked for
  params: { url: "http://h/", user: u, password: p, force_basic_auth: true }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, run: { stdin: "/Authorization: Basic dTpw/" } }
- name: keeps a password out of the arguments
  params: { url: "http://h/", user: u, password: secret }
  state: {}
  answers: [{ stdout: "0 1 99 15 8aef0af368e4d0aa6130dac8991782169fb99a5b b097a07a09e9cd43b12e76c1b7c90299 - 44f7b576a804f451aa89e4c2d3c04b2cac8fcebc23470b102b60da5383492fc3 -\n\nHTTP/1.1 200 OK\nContent-Type: application/json\nContent-Length: 15\nX-Two: y\nSet-Cookie: c=1; Path=/\n{\"a\": [1, 2.5]}" }]
  expect: { status: ok, run: { argv: [/bin/sh, -s], stdin: "/user = .u:secret.[^]*anyauth/" } }
- name: is not sent when creates is there
  params: { url: "http://h/", creates: /etc/f }
  state: { files: { /etc/f: { content: "" } } }
  expect: { status: ok, result: { stdout: "skipped, since '/etc/f' exists" } }
- name: is not sent when removes is not there
  params: { url: "http://h/", removes: /etc/none }
  state: {}
  expect: { status: ok, result: { stdout: "skipped, since '/etc/none' does not exist" } }
- name: refuses a status that is no number
  params: { url: "http://h/", status_code: ok }
  state: {}
  expect: { status: failed, message: status_code must be a list of numbers; ok is not a number }
- name: refuses a line break in a header
  params: { url: "http://h/", method: "GET X" }
  state: {}
  expect: { status: failed, message: method must contain only letters }
- name: masks the password where the response repeats it
  params: { url: "http://h/", user: u, password: sesame, force_basic_auth: true, return_content: true }
  state: {}
  answers: [{ stdout: "0 1 69 49 x y - z -\n\nHTTP/1.1 401 No sesame\nContent-Type: application/json\nX-Echo: sesame\n{\"sent\": [\"sesame\", \"u:sesame!\"], \"is_sesame\": 1}" }]
  expect:
    status: failed
    message: "Status code was 401 and not [200]: HTTP Error 401: No ********"
    result:
      x_echo: VALUE_SPECIFIED_IN_NO_LOG_PARAMETER
      json: { sent: [VALUE_SPECIFIED_IN_NO_LOG_PARAMETER, "u:********!"], "is_********": 1 }
      content: '{"sent": ["********", "u:********!"], "is_********": 1}'
