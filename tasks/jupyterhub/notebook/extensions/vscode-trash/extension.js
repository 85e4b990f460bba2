// VS Code has no trash on a server. So before it deletes a file, this moves the file to the trash, and
// leaves an empty one for it to delete.
const { execFile } = require('node:child_process')
const fs = require('node:fs/promises')
const { homedir } = require('node:os')
const { basename, join } = require('node:path')
const { promisify } = require('node:util')
const { commands, window, workspace } = require('vscode')

const PROGRAM = join(__dirname, '../../cluster_trash.py')
const FILES = join(homedir(), '.local/share/Trash/files')

const run = (verb, path) =>
  promisify(execFile)('/usr/bin/python3', ['-BEs', PROGRAM, verb, path]).then(
    ({ stdout }) => stdout,
    ({ stderr, message }) => {
      void window.showErrorMessage(`The trash failed for ${basename(path)}: ${stderr || message}`)
    },
  )

async function restore(paths) {
  for (const path of paths) {
    const target = await run('restore', path)
    if (target) void window.showInformationMessage(`Restored ${target}`)
  }
}

async function moveToTrash(files) {
  const kept = []
  for (const { fsPath } of files.filter(({ scheme }) => scheme === 'file')) {
    const about = await fs.lstat(fsPath).catch(() => undefined)
    if (about === undefined) continue
    kept.push(await run('delete', fsPath))
    const empty = about.isDirectory() ? fs.mkdir(fsPath) : fs.writeFile(fsPath, '', { flag: 'wx' })
    await empty.catch(() => undefined)
  }
  const paths = kept.filter(Boolean)
  if (paths.length === 0) return
  const what = paths.length === 1 ? basename(paths[0]) : `${paths.length} items`
  void window
    .showInformationMessage(`Moved ${what} to the trash, for 14 days.`, 'Restore')
    .then((chosen) => chosen && restore(paths))
}

async function choose() {
  const names = (await fs.readdir(FILES).catch(() => [])).filter((name) => name[0] !== '.')
  if (names.length === 0) return window.showInformationMessage('The trash is empty.')
  const name = await window.showQuickPick(names, { title: 'Restore from Trash' })
  if (name) await restore([join(FILES, name)])
}

async function empty() {
  const question = 'Permanently delete everything in the trash?'
  if (await window.showWarningMessage(question, { modal: true }, 'Empty Trash')) {
    await run('delete', FILES)
  }
}

exports.activate = ({ subscriptions }) => {
  subscriptions.push(
    workspace.onWillDeleteFiles((event) => event.waitUntil(moveToTrash(event.files))),
    commands.registerCommand('cluster-trash.restore', choose),
    commands.registerCommand('cluster-trash.empty', empty),
  )
}
