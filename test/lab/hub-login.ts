// A login to the hub without a browser.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { TestNode } from './nodes.ts'

const HUB = `import http.cookiejar, json, re, ssl, sys, urllib.parse, urllib.request as web
jar = http.cookiejar.CookieJar()
tls = web.HTTPSHandler(context=ssl._create_unverified_context())
hub = web.build_opener(tls, web.HTTPCookieProcessor(jar))
def ask(path, body=None, headers={}):
    return hub.open(web.Request(sys.argv[1] + path, body, headers)).read()
xsrf = lambda: next(cookie.value for cookie in jar if cookie.name == "_xsrf")
if token := sys.stdin.read().strip():
    print(json.loads(ask("/hub/api/user", None, {"Authorization": "token " + token}))["name"])
else:
    ask("/hub/login")
    form = {"username": sys.argv[2], "password": sys.argv[3], "_xsrf": xsrf()}
    ask("/hub/login?next=/hub/home", urllib.parse.urlencode(form).encode())
    page = ask("/hub/token", None, {"Sec-Fetch-Mode": "navigate"}).decode()
    headers = {"X-XSRFToken": re.search('xsrf_token: "(.*)"', page)[1]}
    headers["Content-Type"] = "application/json"
    print(json.loads(ask(f"/hub/api/users/{sys.argv[2]}/tokens", b"{}", headers))["token"])`

/** Logs in with the password, and gives an API token. With a token, gives whose it is. */
export const askHub = (
  node: TestNode,
  token = '',
  user = 'demo',
  password = 'correct horse',
): Promise<string> =>
  node.read(
    `echo ${token} | python3 -c ${quoteWord(HUB)} https://$(hostname -I | cut -d' ' -f1):30443 ${user} ${quoteWord(password)}`,
  )
