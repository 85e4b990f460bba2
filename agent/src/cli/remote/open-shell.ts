// Logs in as root on any machine, member or not, and asks for the passwords that this needs.
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { type Login, sshOptionsOf } from './logins.ts'
import { RootShell } from './root-shell.ts'
import { lacking, passwordsOf } from './ssh-contact.ts'

const ANSWER_MS = 30_000

/** The caller closes the shell. A password is remembered for this command once it has worked. */
export async function openShell(login: Login, context: CommandContext): Promise<RootShell> {
  const passwords = { ...passwordsOf(context) }
  for (;;) {
    const shell = new RootShell(sshOptionsOf(login, passwords.ssh), passwords.sudo)
    try {
      await shell.read(':', ANSWER_MS)
      Object.assign(passwordsOf(context), passwords)
      return shell
    } catch (error) {
      shell.close()
      const kind = lacking(error)
      if (!kind || passwords[kind] !== undefined || !context.isInputTerminal) throw error
      const question = `${kind === 'ssh' ? 'SSH' : 'sudo'} password on ${login.host}: `
      passwords[kind] = await context.askSecret(escapeLine(question))
    }
  }
}
