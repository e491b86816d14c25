import { errorMessage } from '../../pkg/base/errors.ts';
import type { PortMapping } from '../../pkg/cluster/model/config/port-mappings.ts';
import { relayApiSocket } from '../../pkg/cluster/network/forwarding/api-socket.ts';
import { handOverPorts } from '../../pkg/cluster/network/forwarding/forward-listen.ts';
import { servePorts } from '../../pkg/cluster/network/forwarding/port-opener.ts';
import { relayPorts, relayReady } from '../../pkg/cluster/network/forwarding/relay-ports.ts';

async function relay(run: (onReady: () => void) => Promise<void>): Promise<void> {
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  await run(() => print(relayReady)).catch((err: unknown) => print(errorMessage(err)));
  // Established connections would keep the process alive.
  process.exit();
}

/**
 * Usage: listen.cjs PORTS/PROTOCOL... | --serve | --relay MAPPINGS | --relay-api FILE PORT
 *
 * Opens ports for another process. It is a separate bundle because it is started often.
 */
const [first, second = '', ...command] = process.argv.slice(2);
if (first === '--serve') servePorts();
else if (first === '--relay') void relay((ready) => relayPorts(JSON.parse(second) as readonly PortMapping[], ready));
else if (first === '--relay-api') void relay((ready) => relayApiSocket(second, Number(command[0]), ready));
else void handOverPorts(process.argv.slice(2));
