import { OptionError } from '../../pkg/base/option-error.ts';
import { withSource, choiceOf } from '../../pkg/cluster/model/settings/spec-values.ts';
import { parseCommandLine, type CommandLine } from './command-line.ts';
import { commands, shells } from './commands.ts';
import { complete, completionScripts } from './completion.ts';
import { createTemporary } from './create-temporary.ts';
import { dockerEnv } from './docker-env.ts';
import { commandHelp, componentsHelp, fullOverview, imageHelp, overview } from './help.ts';
import { buildImage } from './image-build.ts';
import { listImages, load, pruneImages, removeImages, tagImage } from './image-commands.ts';
import { dashboard, kubeconfig, list, logs, setLink, shell } from './inspection.ts';
import { doctor, prune, version } from './installation.ts';
import { checkpoint, rollback } from './checkpoints.ts';
import { deleteClusters, reset, save, start, stop, upgrade } from './lifecycle.ts';
import { printLocalCa } from './local-ca.ts';
import { Session, type Action } from './session.ts';
import { report } from './report.ts';
import { status, url } from './status.ts';
import { tool } from './tool.ts';
import { tunnel } from './tunnel.ts';
import { otherToolsHint } from './other-tools.ts';
import { imageGroup, isCommand, splitCommand, type CommandName } from './command-names.ts';
import { create, demo, fork } from './create.ts';
import { writeNodeImage } from './node-image.ts';
import { knownNames } from './known-names.ts';

function help(line: CommandLine, session: Session): void {
  const { args } = line;
  const showsAll = line.boolean('all') === true;
  if (args.length === 0) return session.write(showsAll ? fullOverview() : overview());
  const { name: topic, words } = splitCommand(args);
  if (words.length > 0) throw new OptionError(`unexpected argument "${words[0]}"`);
  if (topic === imageGroup) return session.write(imageHelp());
  if (topic === 'components' || topic === 'programs') return session.write(componentsHelp());
  if (!isCommand(topic)) throw new OptionError(`no help for "${topic}"; try "coxswain ${topic} --help"`);
  session.write(commandHelp(topic, commands[topic], showsAll));
}

const actions: Readonly<Record<CommandName, Action>> = {
  create: (line, session) =>
    line.boolean('exit-with-parent') === true ? createTemporary(line) : create(line, session),
  ...{ list, status, stop, start, delete: deleteClusters, save, fork, reset, upgrade },
  ...{ load, kubeconfig, shell, logs, dashboard, disconnect: setLink(false), connect: setLink(true), tunnel },
  ...{ doctor, version, prune, help },
  demo,
  'node-image': writeNodeImage,
  checkpoint,
  rollback,
  url,
  ca: printLocalCa,
  tool,
  report,
  'image build': buildImage,
  'image list': listImages,
  'image tag': tagImage,
  'image remove': removeImages,
  'image prune': pruneImages,
  'docker-env': dockerEnv,
  completion: ({ args: [name = ''] }, session) =>
    session.write(completionScripts[withSource('SHELL', () => choiceOf(name, shells))]),
};

async function printCompletions(words: readonly string[], session: Session): Promise<void> {
  const found = await complete(words, knownNames(session.clusters())).catch(() => []);
  for (const word of found) session.write(`${word}\n`);
}

/** Accepts kind's syntax: "create cluster" and "delete clusters --all". */
function withoutNoun(name: string, words: readonly string[]): readonly string[] {
  const isNoun = words[0] === 'cluster' || (words[0] === 'clusters' && (name === 'list' || words.length > 1));
  return isNoun && /^(create|delete|list|start|stop)$/.test(name) ? words.slice(1) : words;
}

/** Returns what to print for a first word that is not a command. */
function unknownCommandText(name: string): string {
  if (name === '') return overview();
  if (name === imageGroup) return imageHelp();
  if (!name.startsWith('-')) return `coxswain: unknown command "${name}"\nSee "coxswain ${imageGroup} --help".\n`;
  const advice = otherToolsHint(name.split('=')[0] ?? '') || '; see "coxswain --help"';
  return `coxswain: unknown flag ${name}${advice}\n`;
}

const isHelpFlag = (word: string | undefined): boolean => word === '--help' || word === '-h';

export async function main(argv: readonly string[]): Promise<void> {
  const { name: first, words } = splitCommand(argv);
  if (first === 'kind') return (await import('./kind/main.ts')).runKind(words);
  const session = new Session();
  if (first === '__complete') return printCompletions(words, session);
  if (first === imageGroup && isHelpFlag(words[0])) return session.write(imageHelp());
  const flagCommand = isHelpFlag(first) ? 'help' : first;
  const name = first === '--version' ? 'version' : flagCommand;
  if (!isCommand(name)) {
    process.stderr.write(unknownCommandText(name));
    process.exitCode = 2;
    return;
  }
  try {
    const line = parseCommandLine(commands[name], withoutNoun(name, words));
    if (line === 'help') return session.write(commandHelp(name, commands[name], words.includes('--all')));
    await session.reporting(async () => actions[name](line, session));
  } catch (err) {
    if (!(err instanceof OptionError)) throw err;
    process.stderr.write(`coxswain ${name}: ${session.format(err.advice)}\nSee "coxswain ${name} --help".\n`);
    process.exitCode = 2;
  }
}
