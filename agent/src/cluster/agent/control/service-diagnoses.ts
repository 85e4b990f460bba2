// What `doctor` says about roles: a fault for each failure that `status` shows, and a note for a
// role that is still converging.
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { nameOf } from '../../node/role-view.ts'
import { CLUSTER, type ServiceStatus } from '../../rollout/summary.ts'
import type { Diagnosis } from './doctor.ts'

export function serviceDiagnoses(services: readonly ServiceStatus[]): Diagnosis[] {
  return services.flatMap(({ role, health, failed, pending }): Diagnosis[] => {
    if (health === 'converging') {
      const names = [...new Set(pending.map(({ node }) => node))]
      const what = `the role ${role} is converging: ${names.join(', ')}`
      return [{ what, mend: `follow it with: cluster-os logs -f ${role}`, isNote: true }]
    }
    return (health === 'failed' ? failed : []).map(({ node, reason }) => ({
      what: `the role ${role} ${node === CLUSTER ? 'has' : `has failed on ${node}:`} ${reason}`,
      mend:
        node === CLUSTER
          ? 'check that a majority of the voters is up, and that a node may lead: cluster-os roles'
          : `read cluster-os logs ${role}, fix the cause, and retry: cluster-os resume ${role}`,
    }))
  })
}

export function maintenanceNotes(members: readonly MemberView[]): Diagnosis[] {
  return members
    .filter((member) => isPresent(member) && member.health.includes('in maintenance'))
    .map(nameOf)
    .map((name) => ({
      what: `${name} is in maintenance, and takes no jobs or pods`,
      mend: `when it is done: cluster-os maintenance ${name} --end`,
      isNote: true,
    }))
}
