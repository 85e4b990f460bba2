// Loads the agent with all its functions compiled. Node keeps of a program only what is compiled
// when it is loaded; the rest would be compiled at each start, some 30 ms of work.
// Not here: the agent (agentmain.ts), whose bundle begins by setting the flag back.
import { compileEagerly } from './sys/engine.ts'

compileEagerly()
await import('./agentmain.ts')
