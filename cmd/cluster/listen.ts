import { handOverPorts, servePorts } from '../../pkg/cluster/forwarding/forward-listen.ts';

/**
 * Usage: listen.cjs PORTS/PROTOCOL...
 *
 * Opens ports for its parent process. It is a separate bundle because it is started often.
 */
const [first, inherited, ...command] = process.argv.slice(2);
if (first === '--parent') servePorts(Number(inherited), command);
else void handOverPorts(process.argv.slice(2));
