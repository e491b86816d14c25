import type { Executable } from '../process.ts';
import { fileCommands } from '../commands/file-commands.ts';
import { networkCommands } from '../commands/network-commands.ts';
import { systemCommands } from '../commands/system-commands.ts';
import { textCommands } from '../commands/text-commands.ts';
import { runShell } from '../shell/shell.ts';
import type { KnownImage } from './known-images.ts';

const all: Readonly<Record<string, Executable>> = {
  ...textCommands,
  ...fileCommands,
  ...systemCommands,
  ...networkCommands,
  sh: runShell,
};

/** Commands that Debian-based and BusyBox-based images do not include. */
const missing = { debian: ['wget', 'nslookup', 'nc', 'ps', 'stress'], busybox: ['curl', 'stress'] } as const;

const own: Readonly<Record<string, Executable>> = { bash: runShell };

/** Returns the commands available in an image. An unknown image has all of them. */
export function commandsOf(known: KnownImage | undefined, image: string): Readonly<Record<string, Executable>> {
  if (known === undefined) return { ...all, ...own, ash: runShell };
  if (known.tools === 'none') return known.commands ?? {};
  const tools = image.includes('alpine') ? 'busybox' : known.tools;
  const named = Object.entries(all).filter(([name]) => !(missing[tools] as readonly string[]).includes(name));
  return {
    ...Object.fromEntries(named),
    ...(tools === 'debian' ? own : { ash: runShell }),
    // Images that exist to provide a tool.
    ...(/curl|netshoot|nginx/.test(image) && { curl: networkCommands['curl'] as Executable }),
    ...(/netshoot/.test(image) && { ...own, zsh: runShell }),
    ...(/stress/.test(image) && { stress: systemCommands['stress'] as Executable }),
    ...known.commands,
  };
}
