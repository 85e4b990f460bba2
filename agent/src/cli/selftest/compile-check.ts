// The check of the role tools: a job compiles an MPI program in C and one in Fortran, and runs it.
import { type Check, counted, failed, ok, type Subject, skipped, type Verdict } from './check.ts'
import { configured, nodeCount, srun, withSlurm } from './job-checks.ts'

/** Each prints, in every rank, the sum of the ranks counted from 1. */
const PROGRAMS = [
  {
    language: 'C',
    compiler: 'mpicc',
    file: 'sum.c',
    source: `#include <mpi.h>
#include <stdio.h>
int main(void) {
  int rank, total;
  MPI_Init(NULL, NULL);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  rank++;
  MPI_Allreduce(&rank, &total, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
  printf("%d\\n", total);
  return MPI_Finalize();
}`,
  },
  {
    language: 'Fortran',
    compiler: 'mpifort',
    file: 'sum.f90',
    source: `use mpi_f08
integer :: rank, total
call MPI_Init()
call MPI_Comm_rank(MPI_COMM_WORLD, rank)
call MPI_Allreduce(rank + 1, total, 1, MPI_INTEGER, MPI_SUM, MPI_COMM_WORLD)
print '(i0)', total
call MPI_Finalize()
end`,
  },
] as const

/** Each node compiles for itself: that tries all compilers, and needs no shared folder. */
const SCRIPT = `set -e
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
printf '%s\\n' "$2" > "$1"
"$0" -o sum "$1"
./sum`

async function compile(subject: Subject): Promise<Verdict> {
  const { isBuiltIn } = await configured(subject)
  if (!isBuiltIn('tools')) return skipped('the built-in role tools is off')
  return withSlurm(async (slurm) => {
    const count = nodeCount(slurm)
    const total = (count * (count + 1)) / 2
    for (const { language, compiler, file, source } of PROGRAMS) {
      const options = [`--nodes=${count}`, '--ntasks-per-node=1']
      const printed = await srun(slurm, options, ['sh', '-c', SCRIPT, compiler, file, source])
      if (printed !== Array(count).fill(total).join('\n')) {
        return failed(`${language}: expected ${total} from ${counted(count, 'rank')}: ${printed}`)
      }
    }
    const nodes = counted(count, 'node')
    return ok(`MPI programs in C and Fortran compiled and ran on ${nodes}, as ${slurm.user}`)
  })(subject)
}

export const COMPILE_CHECK: Check = { name: 'compilers', run: compile }
