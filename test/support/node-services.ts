// The commands of pkg/node/systemd without the rest of Coxswain. test/integration/deploy/tools.test.ts bundles this file.
//
//   systemctl ARG... | journalctl ARG... | boot-services [NAME TEXT]...
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { runProgram } from '../../cmd/coxswain/run-program.ts';
import { main as journalctl } from '../../cmd/journalctl/main.ts';
import { main as systemctl } from '../../cmd/systemctl/main.ts';
import { NodeRoot } from '../../pkg/node/systemd/node-root.ts';
import { prepareServices } from '../../pkg/node/systemd/units/boot.ts';

function bootServices(args: readonly string[]): void {
  const units = args.flatMap((name, index) => (index % 2 === 0 ? [{ name, text: args[index + 1] ?? '' }] : []));
  const root = new NodeRoot('/proc/1/root', 'node');
  execFileSync('bash', prepareServices(root, path.join(import.meta.dirname, 'scripts'), units));
}

const [command = '', ...argv] = process.argv.slice(2);
runProgram(command, async () => {
  if (command === 'boot-services') bootServices(argv);
  else await (command === 'systemctl' ? systemctl : journalctl)(argv);
});
