// Loads the agent with all its functions compiled. Node keeps of a program only what is compiled
// when it is loaded; the rest would be compiled at each start, some 30 ms of work.
// For bundles only: they set the flag back (LAZY_AGAIN in agent/build.ts). Not here: the agent.
import { compileEagerly } from '../shared/sys/v8.ts'

compileEagerly()
await import('./agent.ts')
