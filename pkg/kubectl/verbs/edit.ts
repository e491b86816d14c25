import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { withChangeCause } from '../changes/change-cause.ts';
import { withAppliedAnnotation } from '../changes/last-applied.ts';
import { resultPrinter } from '../changes/result-printer.ts';
import { twoWayPatch } from '../changes/three-way-patch.ts';
import { patchObject } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { errorText } from '../error-text.ts';
import { Failure, isExpected, StatusError, throwAll } from '../failure.ts';
import { fileFlags, printFlags, recordFlags, validateFlags } from '../flags/flag-sets.ts';
import { on, text } from '../flags/flag.ts';
import { allObjects, errorsOfEach, type FoundObject } from '../objects/read-objects.ts';
import { yamlDocuments } from '../objects/yaml-documents.ts';
import { pluralOf } from '../server/kind.ts';
import { asJson, fromJson, type KubeObject } from '../server/object.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

const introduction = `# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
`;

const withoutComments = (edited: string): string => edited.replace(/^#.*\n?/gm, '');

/** Throws Failure if the text is not an object. */
function parsed(edited: string): JsonObject {
  const [value, ...more] = yamlDocuments(edited, 'edited file');
  if (!isJsonObject(value) || more.length > 0) throw new Failure('error: the edited file must hold one object');
  return value;
}

function withoutOwners({ metadata, ...object }: KubeObject, isShown: boolean): JsonObject {
  const { managedFields: _, ...shown } = metadata;
  return asJson({ ...object, metadata: isShown ? metadata : shown } as KubeObject);
}

async function save(
  call: Call,
  found: FoundObject,
  before: JsonObject,
  after: JsonObject,
): Promise<KubeObject | undefined> {
  const identity = ({ apiVersion, kind, metadata }: JsonObject): string =>
    jsonText([apiVersion, kind, (metadata as JsonObject | undefined)?.['name']]);
  if (identity(before) !== identity(after))
    throw new Failure('error: At least one of apiVersion, kind and name was changed');
  const { flags, terminal } = call;
  const edited = fromJson(after);
  const wanted = withChangeCause(call, flags.on('save-config') ? withAppliedAnnotation(edited) : edited);
  const change = twoWayPatch(fromJson(before), wanted, found.kind);
  if (Object.keys(change.body).length === 0) return undefined;
  if (flags.on('output-patch')) terminal.out(`Patch: ${jsonText(withSortedKeys(change.body))}\n`);
  return patchObject(call, found, {
    ...change,
    manager: 'kubectl-edit',
    subresource: flags.text('subresource'),
    validated: true,
  });
}

/** Reopens the editor until the object is saved or the user cancels. */
async function editOne(call: Call, found: FoundObject): Promise<KubeObject | undefined> {
  const { terminal, flags } = call;
  if (terminal.edit === undefined) throw new Failure('error: this terminal has no editor');
  const format = flags.text('output', 'yaml');
  if (format !== 'yaml' && format !== 'json') throw new Failure('error: The flag "output" must be one of yaml|json');
  const before = withoutOwners(found.object, flags.on('show-managed-fields'));
  const original = format === 'json' ? `${jsonText(before, 4)}\n` : yamlText(before);
  let [shown, problem] = [original, ''];
  for (;;) {
    const page = `${format === 'yaml' ? introduction : ''}${problem}${shown}`;
    const edited = await terminal.edit(
      flags.on('windows-line-endings') ? page.replaceAll('\n', '\r\n') : page,
      `.${format}`,
    );
    const content = withoutComments(edited.replaceAll('\r\n', '\n'));
    if (content.trim() === '' || content === shown) {
      if (problem === '') return undefined;
      const copy = await terminal.keepText?.(shown, `.${format}`);
      if (copy !== undefined) terminal.err(`A copy of your changes has been stored to ${JSON.stringify(copy)}\n`);
      throw new Failure('error: Edit cancelled, no valid changes were saved.');
    }
    try {
      return await save(call, found, before, parsed(content));
    } catch (err) {
      if (!isExpected(err)) throw err;
      const why = errorText(err).text;
      problem = `${why
        .split('\n')
        .map((line) => `# ${line}`)
        .join('\n')}\n#\n`;
      if (err instanceof StatusError && err.is('Invalid'))
        terminal.err(`error: ${pluralOf(found.kind)} "${found.name}" is invalid\n`);
      shown = content;
    }
  }
}

async function run(call: Call): Promise<undefined> {
  const print = await resultPrinter(call, { separates: false });
  const objects = await allObjects(call, { kindMeansAll: true, subresource: call.flags.text('subresource') });
  if (objects.length === 0) throw new Failure('error: edit cancelled, no objects found');
  const editAndPrint = async (found: FoundObject): Promise<void> => {
    const saved = await editOne(call, found);
    if (saved !== undefined) print(saved, 'edited');
    else if (objects.length > 1) print(found.object, 'skipped');
    else call.terminal.err('Edit cancelled, no changes made.\n');
  };
  throwAll(await errorsOfEach(objects, editAndPrint));
  return undefined;
}

export const edit: Command = {
  summary: 'Edit a resource on the server',
  names: 'objects',
  usage: '(RESOURCE/NAME | -f FILENAME)',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...recordFlags,
    ...validateFlags,
    'field-manager': text(),
    'output-patch': on(),
    'save-config': on(),
    subresource: text(),
    'windows-line-endings': on(),
  },
  run,
};
