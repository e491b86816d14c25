import { parseScript } from '../../../pkg/libraries/simulator/shell/parse.ts';
import { ShellSyntaxError } from '../../../pkg/libraries/simulator/shell/syntax.ts';

export type Step = { readonly command: string } | { readonly manifest: string };

function isIncomplete(script: string): boolean {
  try {
    parseScript(`${script}\n`, { expectsMore: true });
    return false;
  } catch (err) {
    if (err instanceof ShellSyntaxError) return err.isIncomplete;
    throw err;
  }
}

/** Splits a code block into commands. A command may span lines, as a here-document does. */
function commandsOf(block: string): readonly Step[] {
  const steps: Step[] = [];
  let pending: string[] = [];
  for (const line of block.split('\n')) {
    if (pending.length === 0 && /^\s*(?:#|$)/.test(line)) continue;
    pending.push(line);
    if (isIncomplete(pending.join('\n'))) continue;
    steps.push({ command: pending.join('\n').trim() });
    pending = [];
  }
  return steps;
}

/** Returns the commands and complete manifests in the code blocks of a Markdown text. */
export function stepsOf(markdown: string): readonly Step[] {
  return [...markdown.matchAll(/^ *```(\w*) *\r?\n([^]*?)^ *``` *\r?$/gm)].flatMap(([, language = '', text = '']) => {
    const block = text.replaceAll('\r', '');
    if (/^\s*(?:apiVersion|kind):/.test(block)) return /^\s*\.\.\.\s*$/m.test(block) ? [] : [{ manifest: block }];
    if (/^(?:bash|sh|shell)$/.test(language)) return commandsOf(block);
    // A block without a language mixes commands with their output.
    return language === '' ? commandsOf(block.replace(/^(?!kubectl |while ).*$/gm, '')) : [];
  });
}
