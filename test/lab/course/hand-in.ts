// Hand-in folders and `cluster-os hand-in`.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { type CourseLab, PHYSICS, refusal, TEACHERS } from './people.ts'

const HAND_IN = 'mkdir week1; echo $USER >week1/a; cp -r week1 ~/physics-shared/hand-in/$USER/'

export function handInTests(test: Suite, lab: CourseLab): void {
  test('hand-in: a home links its courses, and a folder opens to its student and teachers', async () => {
    assert.equal(await lab.as('lise', 'echo *-shared/'), 'algebra-shared/ physics-shared/')
    await lab.as('lise', HAND_IN)
    assert.equal(await lab.as('ada', 'cat physics-shared/hand-in/lise/week1/a'), 'lise')
    for (const [user, script] of [
      ['otto', `cat ${PHYSICS}/hand-in/lise/week1/a`],
      ['otto', `mv ${PHYSICS}/hand-in/{otto,other}`],
      ['otto', `ls ${TEACHERS}`],
      ['olga', `ls ${PHYSICS}/hand-in`],
      ['ada', 'ls /shared/groups/algebra/hand-in/lise'],
    ] as const) {
      assert.match(await refusal(lab, user, script), /Permission denied/)
    }
  })

  test('hand-in: collect marks backdated work as late, and copies only own plain files', async () => {
    await lab.as(
      'ada',
      `echo secret >key; cd ${PHYSICS}/common; mkdir -m 777 open; date >open/note`,
    )
    await lab.as(
      'lynn',
      `${HAND_IN}; cd ${PHYSICS}/hand-in/lynn/week1; mv ${PHYSICS}/common/open/note .
      ln -s ~ada/key key; mkfifo pipe; truncate -s 1G huge; install -m 600 a private`,
    )
    await lab.as('otto', HAND_IN)
    const due = await lab.as('ada', "date '+%F %T.%6N'")
    await lab.as('otto', `cd ${PHYSICS}/hand-in/otto/week1; echo 2 >a; touch -d 2020-01-01 a .`)
    const shown = await lab.as('ada', `cluster-os hand-in collect physics week1 --due '${due}'`)
    for (const line of [/^lise +handed in/m, /^otto +late/m, /^max +missing/m]) {
      assert.match(shown, line)
    }
    assert.equal(shown.match(/^ {2}skipped /gm)?.length, 5, shown)
    assert.equal(
      await lab.as('emmy', `cd ${TEACHERS}/collected/week1-*/; grep -R . | sort`),
      'lise/week1/a:lise\nlynn/week1/a:lynn\notto/week1/a:2',
    )
    assert.match(await lab.as('emmy', `cat ${TEACHERS}/collected/*.csv`), /^otto,week1,late,/m)
  })

  test('hand-in: the commands work without flags, and refuse students and bad input', async () => {
    for (const words of ['list physics', 'collect physics']) {
      assert.match(await lab.as('ada', `cluster-os hand-in ${words}`), /^otto +handed in .*week1$/m)
    }
    const json = await lab.as('ada', 'cluster-os hand-in list physics --json --due 2020-01-31')
    const { students } = JSON.parse(json) as { students: Record<string, { state: string }[]> }
    assert.equal(students['lise']?.[0]?.state, 'late')
    for (const [user, words, error] of [
      ['otto', 'list physics', /not a teacher of physics/],
      ['ada', 'list', /required: course/],
      ['ada', 'list physics --due Friday', /--due takes/],
      ['ada', 'collect physics ../a', /not a valid name/],
    ] as const) {
      assert.match(await refusal(lab, user, `cluster-os hand-in ${words}`), error)
    }
  })
}
