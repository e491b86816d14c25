/** Usage: host-registry.ts DIRECTORY PORT. Serves a registry on the loopback interface until its input ends. */
import { LocalRegistry } from '../../../pkg/cluster/images/registry/local-registry.ts';

const [directory = '', port] = process.argv.slice(2);
const stop = new AbortController();
process.stdin.on('end', () => stop.abort()).resume();
void new LocalRegistry(directory, { host: '127.0.0.1', port: Number(port) }).run(stop.signal);
