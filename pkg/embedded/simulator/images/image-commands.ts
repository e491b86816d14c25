import type { Program } from '../process.ts';
import { filePrograms } from '../commands/file-commands.ts';
import { networkPrograms } from '../commands/network-commands.ts';
import { systemPrograms } from '../commands/system-commands.ts';
import { textPrograms } from '../commands/text-commands.ts';
import { runShell } from '../shell/shell.ts';
import type { KnownImage } from './known-images.ts';

const all: Readonly<Record<string, Program>> = {
  ...textPrograms,
  ...filePrograms,
  ...systemPrograms,
  ...networkPrograms,
  sh: runShell,
};

/** What learners miss in images that are built on Debian, and on Alpine. */
const missing = { debian: ['wget', 'nslookup', 'nc', 'ps', 'stress'], busybox: ['curl', 'stress'] } as const;

const own: Readonly<Record<string, Program>> = { bash: runShell };

/** The commands that an image has. One that nobody knows has all. */
export function programsOf(known: KnownImage | undefined, image: string): Readonly<Record<string, Program>> {
  if (known === undefined) return { ...all, ...own, ash: runShell };
  if (known.tools === 'none') return known.programs ?? {};
  const tools = image.includes('alpine') ? 'busybox' : known.tools;
  const named = Object.entries(all).filter(([name]) => !(missing[tools] as readonly string[]).includes(name));
  return {
    ...Object.fromEntries(named),
    ...(tools === 'debian' ? own : { ash: runShell }),
    // The tools that an image is made of.
    ...(/curl|netshoot|nginx/.test(image) && { curl: networkPrograms['curl'] as Program }),
    ...(/netshoot/.test(image) && { ...own, zsh: runShell }),
    ...(/stress/.test(image) && { stress: systemPrograms['stress'] as Program }),
    ...known.programs,
  };
}
