import { processContext } from '../../pkg/systemd/command.ts';
import { runJournalctl } from '../../pkg/systemd/journal/journalctl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  process.exitCode = await runJournalctl(argv, processContext());
}
