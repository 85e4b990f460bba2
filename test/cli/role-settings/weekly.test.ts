// Goal: days and hours are read as people write them, and never as something else.
import assert from 'node:assert/strict'
import { doubtOfHours, weeklyHours, weeklyTime } from '../../../agent/src/engine/settings/weekly.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/role-settings/weekly')

const SPELLINGS: Readonly<Record<string, readonly string[]>> = {
  'Tue 10:00-12:00': [
    'tue 10:00-12:00',
    'TUESDAY 10:00 - 12:00',
    'Tuesdays, 10:00–12:00',
    'Tues.\u00a010.00\u202f—\u202f12.00',
    ' Tu:\t10h00\u221212h \n',
    'every Tuesday from 10am to noon',
    'Tue 10-12',
    'Tue 10-12 p.m.',
    '\u200bTue １０：００-12:00:00',
  ],
  'Tue,Thu 14:00-16:30': ['Tue/Thurs 2-4:30pm', 'Tue and Thu 2 PM - 4:30 PM', 'tu & th 14-16:30'],
  'Mon-Fri 8:00-18:00': ['weekdays 08:00-18:00', 'Mon. – Fri. 8am-6pm', 'Monday to Friday 8-18'],
  'Mon-Wed,Fri 0:00-24:00': ['Mon-Weds, Fri 0:00-24:00', 'mo-we fr 0-24'],
  'Mon-Sun 22:00-0:00': ['daily 10pm-midnight', 'every day 22:00-12am'],
  'Sat-Sun 11:00-13:00': ['weekends 11-1pm'],
  'Sat 12:00-14:00': ['Sat 12-2pm'],
  'Sat 6:00-20:00': ['Sat 06:00-8pm', 'Sat 6am-8pm'],
}

for (const [meant, spellings] of Object.entries(SPELLINGS)) {
  test(`${meant} is read in other spellings`, () => {
    for (const text of [meant, ...spellings]) assert.equal(weeklyHours(text), meant, text)
  })
}

test('a text that is ambiguous or incomplete is not read', () => {
  const days = ['', 'T', 'Ts', 'Di', 'Month', 'Mon-', 'Mon-Wed-Fri', 'daily except Sun']
  const spans = [
    '',
    '10:00',
    '10:00-',
    '10:60-12',
    '24:00-2',
    '9-25',
    '13pm-2pm',
    '8-9, 10-12',
    '10.5-12',
  ]
  for (const text of [...days.map((day) => `${day} 10-12`), ...spans.map((span) => `Tue ${span}`)])
    assert.equal(weeklyHours(text), undefined, text)
})

test('a weekly time has one day and no end', () => {
  assert.equal(weeklyTime('on sundays at 3.30 am'), 'Sun 3:30')
  for (const text of ['Sat,Sun 3:00', 'Sun 3-4', '3:00']) assert.equal(weeklyTime(text), undefined)
})

test('hours of a 12-hour clock and swapped ends are doubted, and nights are not', () => {
  for (const [span, doubt] of [
    ['9:00-5:00', /^lasts 20 hours, .* write 9:00-17:00$/],
    ['12:00-1:30', /^lasts 13.5 hours, .* write 12:00-13:30$/],
    ['16:00-14:00', /^lasts 22 hours, until 14:00 on the next day$/],
    ['2-4', /write 14:00-16:00$/],
  ] as const)
    assert.match(doubtOfHours(`Tue ${span}`) ?? '', doubt)
  for (const span of ['18:00-8:00', '0:00-0:00', '8:00-0:00', '0-6', '02:00-04:00', '2-4am', '6-8'])
    assert.equal(doubtOfHours(`Tue ${span}`), undefined, span)
})

test.run()
