// The list of modules. A module is one file and one line here; docs, completion, lint and the
// editor's schema follow.

import { authorizedKey } from './accounts/authorized-key.ts'
import { getent } from './accounts/getent.ts'
import { group } from './accounts/group.ts'
import { knownHosts } from './accounts/known-hosts.ts'
import { opensshKeypair } from './accounts/openssh-keypair.ts'
import { pamLimits } from './accounts/pam-limits.ts'
import { pamd } from './accounts/pamd.ts'
import { user } from './accounts/user.ts'
import { asyncStatus } from './commands/async-status.ts'
import { command, raw, shell } from './commands/command.ts'
import { script } from './commands/script.ts'
import type { Module } from './common/module.ts'
import { assert, debug, fail } from './control/debug-fail-assert.ts'
import { ping } from './control/ping.ts'
import { roleSettings } from './control/role-settings.ts'
import { includeVars, setFact } from './control/set-fact-include-vars.ts'
import { validateArgumentSpec } from './control/validate-argument-spec.ts'
import { waitFor } from './control/wait-for.ts'
import { waitForConnection } from './control/wait-for-connection.ts'
import { archive } from './files/archive.ts'
import { assemble } from './files/assemble.ts'
import { copy } from './files/copy.ts'
import { fetch } from './files/fetch.ts'
import { file } from './files/file.ts'
import { find } from './files/find.ts'
import { slurp } from './files/slurp.ts'
import { stat } from './files/stat.ts'
import { synchronize } from './files/synchronize.ts'
import { tempfile } from './files/tempfile.ts'
import { template } from './files/template.ts'
import { unarchive } from './files/unarchive.ts'
import { getUrl } from './net/get-url.ts'
import { git } from './net/git.ts'
import { uri } from './net/uri.ts'
import { apt } from './packaging/apt.ts'
import { aptKey } from './packaging/apt-key.ts'
import { aptRepository } from './packaging/apt-repository.ts'
import { deb822Repository } from './packaging/deb822-repository.ts'
import { dnf, yum } from './packaging/dnf.ts'
import { dpkgSelections } from './packaging/dpkg-selections.ts'
import { packageModule } from './packaging/package.ts'
import { packageFacts } from './packaging/package-facts.ts'
import { pip } from './packaging/pip.ts'
import { rpmKey } from './packaging/rpm-key.ts'
import { yumRepository } from './packaging/yum-repository.ts'
import { alternatives } from './system/alternatives.ts'
import { cron } from './system/cron.ts'
import { hostname } from './system/hostname.ts'
import { iptables } from './system/iptables.ts'
import { kernelBlacklist } from './system/kernel-blacklist.ts'
import { localeGen } from './system/locale-gen.ts'
import { modprobe } from './system/modprobe.ts'
import { mount } from './system/mount.ts'
import { reboot } from './system/reboot.ts'
import { service, systemd, systemdService } from './system/service.ts'
import { serviceFacts } from './system/service-facts.ts'
import { setup } from './system/setup.ts'
import { sysctl } from './system/sysctl.ts'
import { timezone } from './system/timezone.ts'
import { ufw } from './system/ufw.ts'
import { blockinfile } from './text/blockinfile.ts'
import { iniFile } from './text/ini-file.ts'
import { lineinfile } from './text/lineinfile.ts'
import { replace } from './text/replace.ts'

const LIST: readonly Module[] = [
  alternatives,
  apt,
  aptKey,
  aptRepository,
  archive,
  assemble,
  assert,
  asyncStatus,
  authorizedKey,
  blockinfile,
  command,
  copy,
  cron,
  deb822Repository,
  debug,
  dnf,
  dpkgSelections,
  fail,
  fetch,
  file,
  find,
  getent,
  getUrl,
  git,
  group,
  hostname,
  includeVars,
  iniFile,
  iptables,
  kernelBlacklist,
  knownHosts,
  lineinfile,
  localeGen,
  modprobe,
  mount,
  opensshKeypair,
  packageFacts,
  packageModule,
  pamd,
  pamLimits,
  ping,
  pip,
  raw,
  reboot,
  replace,
  roleSettings,
  rpmKey,
  script,
  service,
  serviceFacts,
  setFact,
  setup,
  shell,
  slurp,
  stat,
  synchronize,
  sysctl,
  systemd,
  systemdService,
  tempfile,
  template,
  timezone,
  ufw,
  unarchive,
  uri,
  user,
  validateArgumentSpec,
  waitFor,
  waitForConnection,
  yum,
  yumRepository,
]

export const MODULES: ReadonlyMap<string, Module> = new Map(
  LIST.map((module) => [module.name, module]),
)

/** Collections whose modules are here. */
export const PREFIXES = [
  'ansible.builtin.',
  'ansible.legacy.',
  'ansible.posix.',
  'community.crypto.',
  'community.general.',
]

/** The module of a name, which may be a fully qualified one. */
export function findModule(name: string): Module | undefined {
  const prefix = PREFIXES.find((start) => name.startsWith(start)) ?? ''
  const short = name.slice(prefix.length)
  return MODULES.get(short === 'gather_facts' ? 'setup' : short)
}
