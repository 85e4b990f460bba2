// An assignment with nbgrader, from its release to the CSV. Each test builds on those before it.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { type CourseLab, PHYSICS, refusal, TEACHERS } from './people.ts'

function cell(id: string, source: string, points?: number): object {
  const isTest = points !== undefined
  const kind = { grade: isTest, locked: isTest, solution: !isTest, task: false }
  const metadata = { nbgrader: { ...kind, grade_id: id, points, schema_version: 3 } }
  return { cell_type: 'code', id, source, metadata, outputs: [], execution_count: null }
}

export const RIGHT = 'def square(x): return x * x'
const SOURCE = JSON.stringify({
  nbformat: 4,
  nbformat_minor: 5,
  metadata: { kernelspec: { name: 'python3', display_name: 'Python 3', language: 'python' } },
  cells: [
    cell('answer', `### BEGIN SOLUTION\n${RIGHT}\n### END SOLUTION`),
    cell('open', "assert square(2) == int(open('data').read())", 1),
    cell('hidden', '### BEGIN HIDDEN TESTS\nassert square(3) == 9\n### END HIDDEN TESTS', 2),
  ],
})
/** With the umask of a real login, which `runuser -l` lacks. */
export const WRITE_SOURCE = `umask 002; mkdir -p source/ps1
  echo ${quoteWord(SOURCE)} >source/ps1/p.ipynb
  echo 4 >source/ps1/data`
export const RELEASE = `${WRITE_SOURCE}; nbgrader generate_assignment ps1; nbgrader release_assignment ps1`

const PRYING = `import glob, os, socket
paths = ['${TEACHERS}/gradebook.db', '${TEACHERS}/submitted/lise', '${PHYSICS}/hand-in/lise',
    '/shared/home/ada', '/run/*', '/files/../../lise', '${TEACHERS}/tmp_*', '/tmp/result']
seen = [e for path in paths for root in ('', '/proc/*/root') for e in glob.glob(root + path)]
seen += [e for e in ('/', '/files', '/request') if os.access(e, os.W_OK)]
seen += [name for _, name in socket.if_nameindex() if name.startswith(('eth', 'cos'))]
print('seen:', seen, os.environ.get('TOKEN'))`
/** It looks for what the notebook before it has left, and for the worker's rights and files. */
const UNTIDY = `import builtins, ctypes, glob, os, socket, stat, subprocess
libc, sets = ctypes.CDLL(None), (ctypes.c_uint32 * 6)()
libc.capget((ctypes.c_uint32 * 2)(0x20080522), sets)
def is_file(number):
    try: return stat.S_IFMT(os.fstat(number).st_mode) in (stat.S_IFREG, stat.S_IFDIR)
    except OSError: return False
found = glob.glob('/tmp/left') + glob.glob('/dev/shm/left') + list(filter(None, sets))
found += ['file'] * any(map(is_file, range(256))) + ['module'] * hasattr(builtins, 'left')
found += ['port'] * (socket.socket().connect_ex(('127.0.0.1', 4567)) == 0)
found += ['memory'] * (libc.shmget(4567, 1, 0) >= 0)
print('found:', found, 'parent:', os.getppid())
builtins.left = open('/tmp/left', 'w'), open('/dev/shm/left', 'w'), libc.shmget(4567, 1, 0o1600)
server = socket.create_server(('127.0.0.1', 4567))
subprocess.Popen(['sleep', '4567'], pass_fds=[server.fileno()], start_new_session=True)
${RIGHT}`
const ENDLESS = 'import time\nwhile True: time.sleep(1)'

/** It also tags the tests, which would make nbgrader itself skip them and give full marks. */
const ANSWER = `import json, sys
notebook = json.load(open('p.ipynb'))
notebook['cells'][0]['source'] = sys.argv[1]
for cell in notebook['cells'][1:]: cell['metadata']['tags'] = ['skip-execution']
json.dump(notebook, open('p.ipynb', 'w'))`

export const submit = (code: string, change = 'true', course = 'physics', name = 'ps1'): string =>
  `test -d ${course}/${name} || nbgrader fetch_assignment ${name} --course ${course}
  cd ${course}/${name}; python3 -c ${quoteWord(ANSWER)} ${quoteWord(code)}; ${change}
  nbgrader submit ${name}`

/** As earlier releases submitted: a copy in the hand-in folder, which the student can change. */
const copyIn = (code: string): string =>
  `test -d physics/ps1 || nbgrader fetch_assignment ps1 --course physics
  cd physics/ps1; python3 -c ${quoteWord(ANSWER)} ${quoteWord(code)}
  to=~/physics-shared/hand-in/$USER/ps1+$(date -u '+%F %T.%6N UTC'); cp -r . "$to"; cd "$to"`

export async function marks(lab: CourseLab): Promise<string> {
  const csv = await lab.as('ada', `nbgrader export; tail -n +2 ${TEACHERS}/grades.csv`)
  const rows = csv.split('\r\n').map((line) => line.split(','))
  const texts = rows.map((row) => `${row[3]} ${row[9]}${Number(row[11]) > 0 ? ' late' : ''}`)
  return texts.toSorted().join(', ')
}

export function submittingTests(test: Suite, lab: CourseLab): void {
  test('nbgrader: two courses release an assignment, each to its own students', async () => {
    await Promise.all([
      lab.as('ada', `cd physics-shared/teachers; ${RELEASE}`),
      lab.as('emmy', `cd algebra-shared/teachers; ${RELEASE}`),
    ])
    assert.match(await lab.as('lise', 'nbgrader list 2>&1'), /algebra ps1[^]*physics ps1/)
    assert.equal(await lab.as('ada', `find ${PHYSICS}/handouts -perm -o=w`), '')
    for (const [user, words, error] of [
      ['lise', 'fetch_assignment ps1', /--course: algebra, physics/],
      ['olga', 'fetch_assignment ps1 --course physics', /not a member/],
      ['otto', 'collect ps1', /not a teacher/],
    ] as const) {
      assert.match(await refusal(lab, user, `nbgrader ${words}`), error)
    }
  })

  test("nbgrader: submit follows nbgrader's settings for ignored files and missing notebooks", async () => {
    const files = `nbgrader fetch_assignment ps1 --course algebra; cd algebra/ps1
      mv p.ipynb q.ipynb; touch a.tmp`
    await lab.as('lise', files)
    const words = `cd algebra/ps1; nbgrader submit ps1 --CourseDirectory.ignore='*.tmp'`
    assert.match(await refusal(lab, 'lise', words), /p\.ipynb is missing/)
    await lab.as('lise', `${words} --ExchangeSubmit.strict=False; cd; rm -r algebra/ps1`)
    const stored = await lab.as('lise', 'ls algebra-shared/receipts/lise@*/ps1+*')
    assert.equal(stored, 'data\nq.ipynb\nsubmission_secret.txt')
  })

  test('nbgrader: collect takes the time from the system, and follows no link', async () => {
    await lab.as('ada', 'echo secret >key')
    await Promise.all([
      lab.as('lise', submit(RIGHT)),
      lab.as('otto', submit('def square(x): return x + x', 'echo 5 >data')),
      lab.as('eve', `${copyIn(PRYING)}; echo 'print("loaded")' >nbgrader_config.py`),
      lab.as('sam', submit(ENDLESS, 'mkdir a.html; touch a.html/b')),
      lab.as('lynn', `${copyIn('')}; ln -sf ~ada/key p.ipynb`),
    ])
    await lab.as('ada', `nbgrader db assignment add ps1 --duedate "$(date '+%F %T.%6N %z')"`)
    await lab.as('max', `${copyIn(RIGHT)}; echo 2020-01-01 >timestamp.txt; touch -d 2020-01-01 * .`)
    const shown = await lab.as('ada', 'nbgrader collect ps1 2>&1')
    assert.deepEqual(shown.match(/\w+(?=: collected.*late)/g), ['max'])
    assert.match(shown, /lynn: skipped .*p\.ipynb: a link/)
    await lab.as('ada', `test ! -e ${TEACHERS}/submitted/lynn/ps1/p.ipynb`)
  })

  test("nbgrader: no settings are loaded from a student's folder", async () => {
    const script = `cd ${TEACHERS}/submitted/eve/ps1; nbgrader list; nbgrader db student list`
    assert.doesNotMatch(await lab.as('ada', script), /loaded/)
  })
}

export function gradingTests(test: Suite, lab: CourseLab): void {
  test('nbgrader: a job array grades all, although one pries and one never ends', async () => {
    const shown = await lab.as('ada', 'TOKEN=secret nbgrader autograde ps1 2>&1')
    assert.match(shown, /Submitted batch job[^]*Graded 6 of 6/)
    await lab.as('ada', `grep CellTimeoutError ${TEACHERS}/autograded/sam/ps1/p.ipynb`)
    const pried = await lab.as('ada', `cat ${TEACHERS}/autograded/eve/ps1/p.ipynb`)
    assert.match(pried, /seen: \[\] None/)
    assert.equal(await marks(lab), 'eve 0.0, lise 3.0, lynn 0.0, max 3.0 late, otto 1.0, sam 0.0')
  })

  test("nbgrader: at the notebook's time limit its processes end, and its tests score 0", async () => {
    let shown = ''
    // On a busy machine, the kernel needs longer to start.
    for (let seconds = 20; seconds < 300 && !shown.includes('Graded 1'); seconds *= 2) {
      const settings = `c.GradingJobs.seconds = ${seconds}; c.Execute.timeout = None`
      await lab.as('ada', `echo '${settings}' >${TEACHERS}/nbgrader_config.py`)
      shown = (await lab.tryAs('ada', 'nbgrader autograde ps1 --student sam --force')).stderr
    }
    await lab.as('ada', `rm ${TEACHERS}/nbgrader_config.py`)
    assert.match(shown, /ps1, sam: 0 of 3, not marked yet, .*crashed or reached a limit/)
    assert.match(await marks(lab), /sam 0.0/)
    await lab.as('ada', "while pgrep -u ada -f '[g]rading/forks.py'; do sleep 1; done")
  })

  test('nbgrader: students read their own feedback only', async () => {
    await lab.as('ada', 'nbgrader generate_feedback ps1; nbgrader release_feedback ps1')
    const read = 'nbgrader fetch_feedback ps1; grep Score: physics/ps1/feedback/*/p.html'
    assert.match(await lab.as('otto', read), /Score: 1\.0 \/ 3\.0/)
    const others = `ls ${PHYSICS}/handouts/.nbgrader/physics/feedback`
    assert.match(await refusal(lab, 'otto', others), /Permission denied/)
  })
}

export function regradingTests(test: Suite, lab: CourseLab): void {
  test('nbgrader: a second teacher grades new work, and a broken notebook stops no other', async () => {
    await lab.as('otto', submit(RIGHT))
    await lab.as('lynn', `${copyIn('')}; truncate -s 99 p.ipynb`)
    const grade = `cd ${TEACHERS}; nbgrader collect ps1 --even-late; nbgrader autograde ps1 2>&1`
    assert.match(
      await lab.as('emmy', grade),
      /lynn: 0 of 3, not marked yet, late, .*p.ipynb is damaged/,
    )
    assert.match(await marks(lab), /otto 3.0 late/)
    const feedback = 'nbgrader generate_feedback ps1; nbgrader release_feedback ps1'
    await lab.as('emmy', `cd ${TEACHERS}; ${feedback}`)
  })

  test('nbgrader: late work that a teacher has taken stays', async () => {
    await lab.as('ada', 'nbgrader collect ps1 --update; nbgrader autograde ps1 --student otto')
    assert.match(await marks(lab), /max 3.0 late, otto 3.0 late,/)
  })

  test('nbgrader: a missing kernel or a refused job is an error, and changes no marks', async () => {
    const grade = (flag: string): Promise<string> =>
      refusal(lab, 'ada', `nbgrader autograde ps1 --student lise --force ${flag}`)
    assert.match(await grade('--Execute.kernel_name=gone'), /did not start: .*No such kernel/)
    assert.match(await grade('--GradingJobs.sbatch_options=--partition=gone'), /did not finish/)
    assert.match(await marks(lab), /lise 3.0,/)
  })

  test("nbgrader: the other course grades with an environment's kernel", async () => {
    const release = RELEASE.replaceAll('ps1', 'ps2').replace('python3', 'cluster-os-demo')
    await lab.as('emmy', `cd algebra-shared/teachers; ${release}`)
    await lab.as('olga', submit('from numpy import square', 'true', 'algebra', 'ps2'))
    const grade = 'nbgrader collect ps2; nbgrader autograde ps2; nbgrader export; cat grades.csv'
    const csv = await lab.as('emmy', `cd algebra-shared/teachers; ${grade}`)
    assert.match(csv, /^ps2,.*,olga,.*,3\.0,3\.0,0/m)
    assert.match(await lab.as('emmy', 'squeue --me -t all -o %f'), /env_demo/)
  })

  test("nbgrader: of two notebooks in one job, the second finds nothing of the first's", async () => {
    for (const each of ['max', 'olga']) await lab.as(each, submit(UNTIDY, 'true', 'algebra', 'ps2'))
    const script = `cd algebra-shared/teachers; nbgrader collect ps2 --update
      nbgrader autograde ps2 --GradingJobs.sbatch_options=--exclusive
      grep -ho '"found: .*' autograded/*/ps2/p.ipynb; ! pgrep -f '^sleep 4567'`
    // A forked kernel's parent is outside the sandbox.
    assert.equal((await lab.as('emmy', script)).match(/found: \[\] parent: 0/g)?.length, 2)
  })

  test('nbgrader: a job that is requeued runs its notebook again', async () => {
    const script = `nbgrader autograde ps1 --student sam --force 2>&1 &
      until job=$(grep -sohE '[0-9]+_0' ${TEACHERS}/tmp_*/claims/0); do kill -0 $!; sleep 1; done
      scontrol requeue $job
      until squeue -h -j $job -t pending | grep -q .; do kill -0 $!; sleep 1; done
      scontrol update JobId=$job StartTime=now; wait $!`
    assert.match(await lab.as('ada', script), /sam: 0 of 3, .*timed out[^]*Graded 1 of 1/)
  })

  test('nbgrader: Ctrl-C cancels the jobs', async () => {
    const script = `set -m
      nbgrader autograde ps1 --student max --force --GradingJobs.sbatch_options=--hold &
      until squeue --me -h -t pending | grep -q .; do kill -0 $!; sleep 1; done
      kill -INT -$!; wait $! || echo $?; squeue --me -h -t pending; find ${TEACHERS} -name 'tmp_*'`
    assert.match(await lab.as('ada', script), /\b130$/)
  })

  test('nbgrader: a name in the CSV is not a formula', async () => {
    const script = "nbgrader db student add eve --last-name '=A1,B1'; nbgrader export --to a.csv"
    assert.match(await lab.as('ada', `${script}; cat a.csv`), /,eve,"'=A1,B1",/)
  })
}
