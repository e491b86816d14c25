import { handOverPorts, servePorts } from '../../pkg/cluster/drivers/namespaces/forward-listen.ts';

/** listen.cjs PORTS/PROTOCOL...   Opens ports for the process that started it. A file of its own, because it starts often. */
const [first, inherited, ...command] = process.argv.slice(2);
if (first === '--parent') servePorts(Number(inherited), command);
else void handOverPorts(process.argv.slice(2));
