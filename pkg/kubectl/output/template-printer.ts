import { errorCode, errorMessage } from '../../base/errors.ts';
import { jsonText, markupSafe } from '../../base/json-text.ts';
import { Failure } from '../failure.ts';
import type { Flags } from '../flags/flags.ts';
import { asJson, type KubeList, type KubeObject } from '../server/object.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { GoTemplate, TemplateError } from './go-template/go-template.ts';
import { printedValue } from './go-template/go-text.ts';
import { TemplateSyntaxError } from './go-template/parse.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

interface Source {
  /** The template, or the name of its file. */
  readonly text: string;
  readonly isFile: boolean;
}

/**
 * Returns the printer for -o go-template. On an execution error, it prints the partial output and debugging
 * information.
 */
export async function templatePrinter(
  source: Source,
  flags: Flags,
  terminal: ExtendedTerminal,
): Promise<(object: KubeObject | KubeList) => string> {
  if (source.text === '') throw new Failure('error: template format specified but no template given');
  const text = source.isFile ? await readTemplate(source.text, terminal) : source.text;
  const template = parsed(text, flags.on('allow-missing-template-keys', true));
  return (object) => {
    const value = asJson(object);
    try {
      return template.fill(value);
    } catch (err) {
      if (!(err instanceof TemplateError)) throw err;
      terminal.out(
        `${err.written}Error executing template: ${err.message}. Printing more information for debugging the template:\n` +
          `\ttemplate was:\n\t\t${text}\n` +
          `\traw data was:\n\t\t${markupSafe(jsonText(withSortedKeys(value)))}\n` +
          `\tobject given to template engine was:\n\t\t${printedValue(value)}\n\n`,
      );
      throw new Failure(`error: error executing template ${JSON.stringify(text)}: ${err.message}`);
    }
  };
}

function parsed(text: string, allowsMissing: boolean): GoTemplate {
  try {
    return new GoTemplate(text, { allowsMissing });
  } catch (err) {
    if (err instanceof TemplateSyntaxError) throw new Failure(`error: error parsing template ${text}, ${err.message}`);
    throw err;
  }
}

async function readTemplate(file: string, terminal: ExtendedTerminal): Promise<string> {
  return terminal.readFile(file).catch((err: unknown) => {
    const reason = errorCode(err) === 'ENOENT' ? 'no such file or directory' : errorMessage(err);
    throw new Failure(`error: error reading --template ${file}, open ${file}: ${reason}`);
  });
}
