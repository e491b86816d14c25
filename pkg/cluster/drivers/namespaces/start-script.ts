import { shellQuote } from '../../../base/persistent-shell.ts';

/**
 * Returns a script that starts a program from the file that holds it alone, if there is one. The process has the
 * program's name, not that of Node, so that "pidof kubelet" finds it. Nodes that an earlier release has booted, and
 * the host, have the host's Node.js instead of the root filesystem's.
 */
export function startScript(bin: string, name: string): string {
  return `#!/bin/bash
export MALLOC_ARENA_MAX=1
${name === 'coxswain' ? '' : `set -- ${name} "$@"\n`}program=${shellQuote(`${bin}/programs/start.cjs`)}
[ -e "$program" ] || program=${shellQuote(`${bin}/coxswain.cjs`)}
node=/usr/lib/coxswain/node
[ -e "$node" ] || node=${shellQuote(process.execPath)}
exec -a ${name} "$node" --max-semi-space-size=1 "$program" "$@"
`;
}
