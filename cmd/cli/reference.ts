import { defaultKubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type { OptionTable } from '../../pkg/base/options.ts';
import { settingRows } from '../../pkg/cluster/model/settings/cluster-spec.ts';
import { checkOperatorOptions } from '../check-operator/options.ts';
import { controlPlaneOptions } from '../control-plane/options.ts';
import { components, tools } from '../coxswain/subcommands.ts';
import { diagnoseFlags } from '../diagnose/help.ts';
import { envtestAssetsOptions } from '../envtest-assets/options.ts';
import { playgroundOptions } from '../playground/options.ts';
import type { CommandRow } from './command-line.ts';
import { commands } from './commands.ts';
import { flagDescription, flagSyntax, visibleFlags } from './help.ts';
import { wrapText } from '../../pkg/base/wrap-text.ts';

/** Formats quoted commands as code. */
const markdown = (description: string): string => description.replace(/"([^"]+)"/g, '`$1`');
const paragraph = (description: string): string => wrapText(markdown(description), 0, 120);
const codeList = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

/** Only the page about versions names the default one, so that the references stay correct when it changes. */
const withDefaultVersionLink = (cell: string): string =>
  cell
    .replace(`(default ${defaultKubernetesVersion})`, '([default](../versions.md))')
    .replace(`Default: ${defaultKubernetesVersion},`, 'Default: [the default version](../versions.md),');

function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => withDefaultVersionLink(markdown(cell)).replaceAll('|', '\\|')).join(' | ')} |`.replaceAll(
      '|  |',
      '| |',
    );
  return [line(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(line)].join('\n');
}

const flagLinks: Readonly<Record<string, string>> = {
  create: '[Below](#coxswain-create)',
  demo: 'The settings of `create`',
};

/** Lists commands with their flags, except those in `common`, which the text above the table describes. */
function commandTable(rows: Readonly<Record<string, CommandRow>>, common: readonly string[]): string {
  const cells = Object.entries(rows).map(([name, command]) => {
    const flags = visibleFlags(command).filter((flag) => !common.includes(flag.name));
    const flagList = flagLinks[name] ?? codeList(flags.map((flag) => `--${flag.name}`));
    return [codeList([`${name} ${command.usage ?? ''}`.trim()]), command.summary, flagList];
  });
  return table(['Command', 'Description', 'Flags'], cells);
}

function toolTable(): string {
  const flagsOf = ({ rows }: OptionTable): readonly string[] => rows.map((row) => `--${row.name}`);
  const flags: Readonly<Record<string, readonly string[]>> = {
    diagnose: diagnoseFlags.flatMap(([syntax]) => /--\S+/.exec(syntax) ?? []),
    'what-if': ['--output', '--kubeconfig', '--context'],
    'check-operator': flagsOf(checkOperatorOptions),
    playground: flagsOf(playgroundOptions),
    'control-plane': flagsOf(controlPlaneOptions),
    'envtest-assets': flagsOf(envtestAssetsOptions),
  };
  const rows = Object.entries(tools).map(([name, summary]) => [codeList([name]), summary, codeList(flags[name] ?? [])]);
  return table(['Command', 'Description', 'Flags'], rows);
}

/** The text of docs/reference/cli.md. */
export function cliReference(): string {
  const createFlags = visibleFlags(commands.create).map((flag) => [
    codeList([flagSyntax(flag)]),
    flagDescription(flag),
  ]);
  const parts = [
    '# CLI reference',
    '<!-- Generated. To update it, run: UPDATE=1 npx jest cmd/cli/reference.test.ts -->',
    paragraph(
      '"coxswain help --all COMMAND" describes each flag. To turn a boolean flag off, write "--flag=false". The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line or config file.',
    ),
    '## Cluster commands',
    paragraph(
      'To [select a cluster](../clusters.md#select-a-cluster), use NAME, "--name", "--state-dir" or "COXSWAIN_CLUSTER".',
    ),
    commandTable(commands, ['name', 'state-dir']),
    '## coxswain create',
    table(['Flag', 'Description'], createFlags),
    '## Tools',
    toolTable(),
    paragraph(
      '"coxswain kind" has [the commands and flags of kind](../migrating.md). Its "create cluster" also takes "--from".',
    ),
    '## Components',
    paragraph(`Each component is a subcommand: ${codeList(Object.keys(components))}.`),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** The table of settings in docs/reference/configuration.md. */
export function settingsReference(): string {
  const rows = settingRows.flatMap(({ field, flag, type, drivers, withQuick, isSaved, isChangeable }) => {
    const notes = [
      ...(isChangeable ? ['changeable'] : []),
      ...(isSaved ? ['saved'] : []),
      ...(withQuick ? [] : ['not with `quick`']),
      ...(drivers.includes('docker') ? [] : ['not with the docker driver']),
    ];
    const cells = [`\`${field}\``, flag === false ? '' : `\`--${flag}\``, type.shape, notes.join(', ')];
    return field === false ? [] : [cells];
  });
  return `${table(['Field', 'Flag', 'Value', 'Notes'], rows)}\n`;
}
