import { processContext } from '../../pkg/node/systemd/command.ts';
import { runJournalctl } from '../../pkg/node/systemd/journal/journalctl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  process.exitCode = await runJournalctl(argv, processContext());
}
