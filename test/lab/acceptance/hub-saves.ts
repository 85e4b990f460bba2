// What the hub confirms is in etcd by then.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { askHub } from '../hub-login.ts'
import type { ServicesLab } from './lab.ts'

/** Makes tokens and revokes them. After each reply, it prints whether the saved database has the token. */
const TOKENS = `import base64, gzip, json, sqlite3, ssl, subprocess, sys, urllib.request as web
headers = {"Authorization": "token " + sys.stdin.read().strip()}
def ask(method, path, body=None):
    request = web.Request(sys.argv[1] + "/hub/api/users/demo/tokens" + path, body, headers, method=method)
    return web.urlopen(request, context=ssl._create_unverified_context()).read()
def is_saved(note):
    kept = subprocess.check_output("kubectl -n jupyter get secret hub-state -o jsonpath={.data.db}".split())
    db = sqlite3.connect(":memory:")
    db.deserialize(gzip.decompress(base64.b64decode(kept)))
    return db.execute("select count(*) from api_tokens where note = ?", [note]).fetchone()[0]
for note in "abc":
    made = json.loads(ask("POST", "", json.dumps({"note": note}).encode()))
    print(is_saved(note), end="")
    ask("DELETE", "/" + made["id"])
    print(is_saved(note), end="")`

export function hubSaveTests(test: Suite, lab: ServicesLab): void {
  test('the hub has saved a new or revoked token when it answers', async () => {
    const token = await askHub(lab.node, '', 'demo', lab.password)
    const script = `echo ${token} | python3 -c ${quoteWord(TOKENS)} https://${lab.node.ipv4}:30443`
    assert.equal(await lab.node.read(script), '101010')
  })
}
