import type { Executable } from '../process.ts';
import { fileCommands } from '../commands/file-commands.ts';
import { networkCommands } from '../commands/network-commands.ts';
import { systemCommands } from '../commands/system-commands.ts';
import { textCommands } from '../commands/text-commands.ts';
import { runShell } from '../shell/shell.ts';
import type { KnownImage } from './known-images.ts';

/** The commands of a complete Linux system. */
export const allCommands: Readonly<Record<string, Executable>> = {
  ...textCommands,
  ...fileCommands,
  ...systemCommands,
  ...networkCommands,
  sh: runShell,
};

/** Commands that Debian-based and BusyBox-based images do not include. */
const missing = { debian: ['wget', 'nslookup', 'nc', 'ps', 'stress'], busybox: ['curl', 'stress'] } as const;

const bash: Readonly<Record<string, Executable>> = { bash: runShell };

/** Returns the commands available in an image. An unknown image has all of them. */
export function commandsOf(known: KnownImage | undefined, image: string): Readonly<Record<string, Executable>> {
  if (known === undefined) return { ...allCommands, ...bash, ash: runShell };
  if (known.tools === 'none') return known.commands ?? {};
  const tools = image.includes('alpine') ? 'busybox' : known.tools;
  const named = Object.entries(allCommands).filter(([name]) => !(missing[tools] as readonly string[]).includes(name));
  return {
    ...Object.fromEntries(named),
    ...(tools === 'debian' ? bash : { ash: runShell }),
    // Images that exist to provide a tool.
    ...(/curl|netshoot|nginx/.test(image) && { curl: networkCommands.curl }),
    ...(/netshoot/.test(image) && { ...bash, zsh: runShell }),
    ...(/stress/.test(image) && { stress: systemCommands['stress'] as Executable }),
    ...known.commands,
  };
}
