import { must } from '../../../base/assert.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, unsupported, usageFailure } from '../../failure.ts';
import { fileFlags, printFlags } from '../../flags/flag-sets.ts';
import { int, list, on, text } from '../../flags/flag.ts';
import { customColumns } from '../../output/custom-columns.ts';
import { formats, type Printer, printerOf } from '../../output/printer.ts';
import { copyResponse } from '../../streams/copy-response.ts';
import { printObjects } from './print-objects.ts';
import { printTables } from './print-tables.ts';
import { watchObjects } from './watch-objects.ts';

async function run(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  const raw = flags.text('raw');
  if (raw !== undefined) {
    if (flags.args.length > 0) throw new Failure('error: arguments may not be passed when --raw is specified');
    if (flags.on('watch') || flags.on('watch-only') || flags.has('selector'))
      throw new Failure(
        'error: --raw may not be specified with other flags that filter the server request or alter the output',
      );
    if (flags.has('output')) throw new Failure('error: --raw and --output are mutually exclusive');
    await copyResponse(call, 'GET', raw);
    return undefined;
  }
  const watches = flags.on('watch') || flags.on('watch-only');
  const output = flags.text('output', '');
  const isTable = output === 'wide' || (output === '' && !flags.has('template'));
  if (flags.on('show-labels') && !['', 'wide'].includes(output))
    throw new Failure(`error: --show-labels option cannot be used with ${output} printer`);
  if (flags.on('output-watch-events') && !watches)
    throw new Failure('error: --output-watch-events option can only be used with --watch or --watch-only');
  if (!watches && flags.args.length === 0 && !flags.hasFiles) {
    terminal.err(
      'You must specify the type of resource to get. Use "kubectl api-resources" for a complete list of supported resources.\n\n',
    );
    throw usageFailure(
      'get',
      'Required resource not specified.\nUse "kubectl explain <resource>" for a detailed description of that resource (e.g. kubectl explain pods).',
    );
  }
  const allowed = [...formats, 'custom-columns', 'custom-columns-file', 'wide'].sort();
  const printer = async (): Promise<Printer> =>
    (await customColumns(output, terminal, flags.on('no-headers'))) ??
    must(await printerOf(flags, terminal, { allowed }), 'a format is set');
  if (watches && flags.has('sort-by'))
    terminal.err(
      flags.on('watch')
        ? 'warning: --watch requested, --sort-by will be ignored for watch events received\n'
        : 'warning: --watch-only requested, --sort-by will be ignored\n',
    );
  if (watches && flags.has('subresource')) throw unsupported('--subresource with --watch');
  if (watches) await watchObjects(call, isTable ? undefined : await printer());
  else if (isTable) await printTables(call);
  else await printObjects(call, printer);
  return undefined;
}

export const get: Command = {
  summary: 'Display one or many resources',
  names: 'objects',
  usage: '(TYPE[.VERSION][.GROUP] [NAME | -l label] | TYPE[.VERSION][.GROUP]/NAME ...)',
  flags: {
    ...fileFlags,
    ...printFlags,
    'all-namespaces': on('A'),
    'chunk-size': int(),
    'field-selector': text(),
    'ignore-not-found': on(),
    'label-columns': list('L'),
    'no-headers': on(),
    'output-watch-events': on(),
    raw: text(),
    selector: text('l'),
    'server-print': on(),
    'show-kind': on(),
    'show-labels': on(),
    'sort-by': text(),
    subresource: text(),
    watch: on('w'),
    'watch-only': on(),
  },
  run,
};
