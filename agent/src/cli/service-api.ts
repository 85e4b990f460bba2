// All that a service's commands in tasks/ may import from the program. `make check` enforces that.

export type { Status } from '../cluster/agent/control/server.ts'
export type { Artifacts } from '../cluster/artifacts/artifacts.ts'
export { SHA256 } from '../cluster/artifacts/store.ts'
export { askEach } from '../cluster/client/ask-each.ts'
export { currentContact } from '../cluster/client/contact.ts'
export { type AskFlags, askOnce } from '../cluster/client/control-client.ts'
export { peersHere } from '../cluster/client/gate-client.ts'
export type { ConfigView } from '../cluster/config/active-config.ts'
export { type Desired, parseDesired, withServices } from '../cluster/config/document.ts'
export { withEntries, withoutKey, withValue } from '../cluster/config/edit.ts'
export { migrated } from '../cluster/config/migration.ts'
export { openValue, sealValue } from '../cluster/config/sealed.ts'
export { signedText } from '../cluster/config/signed-file.ts'
export { ADMINS, withKeyOf } from '../cluster/config/stored-key.ts'
export { hasExpired, lineOf, uidFor } from '../cluster/config/users.ts'
export type { Cluster } from '../cluster/identity/files/cluster-file.ts'
export {
  type OperatorFolder,
  putPrivate,
  refuseOverwrite,
  setAside,
} from '../cluster/identity/files/operator-store.ts'
export { isPresent, type MemberView } from '../cluster/node/member-view.ts'
export { secretKey } from '../cluster/protocol/crypto/der.ts'
export { nodeIdOf } from '../cluster/protocol/encoding/node-id.ts'
export { parseValues } from '../cluster/rollout/values.ts'
export { SHARED_FOLDER } from '../cluster/services/builtin-roles.ts'
export { isLive, LIVE } from '../cluster/services/first-choices.ts'
export { providerOf } from '../cluster/services/providers.ts'
export type { CommandContext } from '../engine/api/context.ts'
export { quoteWords } from '../engine/connection/quote.ts'
export { escapeJson, escapeLine, escapeText } from '../engine/output/escape.ts'
export { ClusterError, formatWhere, type Position } from '../shared/errors.ts'
export { connectTcp, serveLoopback } from '../shared/net/tcp.ts'
export { askUnix } from '../shared/net/unix.ts'
export { type Account, accountOf, asAccount, withCurrentRights } from '../shared/sys/account.ts'
export { pause, systemClock } from '../shared/sys/clock.ts'
export { entriesBelow, type TreeEntry } from '../shared/sys/directory-tree.ts'
export { ownUid } from '../shared/sys/durable-write.ts'
export { accountHome, environment, homeFolder, userName } from '../shared/sys/env.ts'
export {
  fileKind,
  fileStamp,
  listFolder,
  readFile,
  readText,
  readTextIfThere,
  realPath,
  withPrivateFolder,
  writeAtomic,
} from '../shared/sys/files.ts'
export { fileBytes, LargeFile, removeFile } from '../shared/sys/large-files.ts'
export { linesOf } from '../shared/sys/lines.ts'
export { diskSpace } from '../shared/sys/machine.ts'
export {
  ownCommand,
  runNow,
  runOnTerminal,
  runProgram,
  startDetached,
} from '../shared/sys/process.ts'
export { randomBuffer, randomToken } from '../shared/sys/random.ts'
export { withEach } from '../shared/sys/semaphore.ts'
export { isTimeZone } from '../shared/sys/time-zones.ts'
export { parseDuration } from '../shared/text/duration.ts'
export { decodeText, decodeUtf8 } from '../shared/text/encoding.ts'
export { sizeText } from '../shared/text/size.ts'
export { nearest } from '../shared/value/did-you-mean.ts'
export type { MappingEntry, YamlNode } from '../shared/yaml/node.ts'
export { parseYaml } from '../shared/yaml/parse.ts'
export { loadBundled } from './common/bundled.ts'
export { installationFolder } from './common/installed-program.ts'
export {
  clusterNames,
  nowS,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
  placeOf,
} from './common/operator-keys.ts'
export { refuseStray } from './common/subcommands.ts'
export { table } from './common/table.ts'
export { addArtifact, addFile, hashFile } from './config/artifact.ts'
export { activeConfig, applyDocument, type ConfigFlags, sign } from './config/config-apply.ts'
export { refuseLosses, withServicesNamed } from './config/config-check.ts'
export { withSetting } from './config/config-edit.ts'
export { LostRace, retryingRaces } from './config/races.ts'
export { Uids } from './config/uids.ts'
export { checkedUntil, liveFilesOf, refusePermanent } from './image/live.ts'
export { readPacked } from './image/packed.ts'
export { checkedSerials, checkSource, packedFor, verify } from './image/sources.ts'
export { memberName } from './node/health.ts'
export { askMembers, memberNamed, requireUp } from './node/members.ts'
export { hooksHere } from './node/role-programs.ts'
export { awaitConverged, reasonLines, type WaitFlags, waitLimitMs } from './node/services.ts'
export { statementCommand } from './node/statement.ts'
export { issueSeed, type SeedFlags, seedTerms } from './operator/seed.ts'
export { withMemberShell } from './remote/member-shell.ts'
export type { RootShell } from './remote/root-shell.ts'
export { SshContact } from './remote/ssh-contact.ts'
export { refuseWrongSettings } from './role-settings/check.ts'
export { activeDesired } from './role-settings/load.ts'
export { counted } from './selftest/check.ts'
export { type Person, readClassList } from './users/class-list.ts'
export {
  checkEntry,
  type Entry,
  lastDayOf,
  type UserFlags,
  usersOf,
} from './users/entries.ts'
export { conflictOf, inState, listedRows, type Row, rowOf, takenNames } from './users/import.ts'
export { applyWithInvitations } from './users/invitations.ts'
export { keysIn } from './users/key-file.ts'
export { sealedPassword } from './users/user.ts'
