// What --wait writes to a pipe and to a terminal.
import assert from 'node:assert/strict'
import { progressBoard } from '../../../agent/src/cli/node/progress-board.ts'
import { handClock } from '../../cluster/manual-clock.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/node/progress-board')

/** Returns a function that updates the board and returns its output, with `^` for each escape. */
function boardOn(errorTerminal?: { columns: number; rows: number; bytesWritten: number }) {
  const written: string[] = []
  const board = progressBoard(
    { errorTerminal, writeError: (text) => written.push(text) },
    handClock(),
  )
  return (...lines: string[]): string => {
    board.update(lines)
    return written.splice(0).join('').replaceAll('\u001b[', '^').replaceAll('   0 s  ', '')
  }
}

test('a pipe, or a terminal with too few rows, gets only the lines that changed', () => {
  for (const show of [boardOn(), boardOn({ columns: 80, rows: 2, bytesWritten: 0 })]) {
    assert.deepEqual([show('a', 'b'), show('a', 'b'), show('a', 'c')], ['a\nb\n', '', 'c\n'])
  }
})

test('a terminal is redrawn in place, cut to its width, and keeps other output', () => {
  const terminal = { columns: 14, rows: 24, bytesWritten: 0 }
  const show = boardOn(terminal)
  assert.equal(show('a', 'b: too long'), '^?7la\nb: t…\n^?7h')
  assert.equal(show('a'), '\r^2A^J^?7la\n^?7h')
  assert.equal(show('a'), '')
  terminal.bytesWritten++
  assert.equal(show('b'), '^?7lb\n^?7h')
})

test.run()
