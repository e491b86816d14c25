import { processContext } from '../../pkg/node/systemd/command.ts';
import { runSystemctl } from '../../pkg/node/systemd/systemctl/systemctl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  process.exitCode = await runSystemctl(argv, processContext());
}
