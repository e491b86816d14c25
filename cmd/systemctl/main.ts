import { processContext } from '../../pkg/systemd/command.ts';
import { runSystemctl } from '../../pkg/systemd/systemctl/systemctl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  process.exitCode = await runSystemctl(argv, processContext());
}
