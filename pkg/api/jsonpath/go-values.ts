import { jsonText } from '../../base/json-text.ts';
import { quoteAsGo } from '../text.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Go's %v writes an exponent, of at least two digits, below 1e-4 and from 1e21 on. */
function floatText(value: number): string {
  const size = Math.abs(value);
  return size >= 1e-4 && size < 1e21 ? String(value) : value.toExponential().replace(/(e[-+])(\d)$/, '$10$2');
}

/** Formats a value as Go's %v does: map[a:b], [a b]. */
export function goValue(value: unknown): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${value.map(goValue).join(' ')}]`;
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return floatText(value);
  if (typeof value !== 'object') return String(value);
  const members = Object.keys(value as Fields).sort();
  return `map[${members.map((key) => `${key}:${goValue((value as Fields)[key])}`).join(' ')}]`;
}

/** Formats a value as Go's %#v does: map[string]interface {}{"a":"b"}. */
export function goSyntax(value: unknown): string {
  if (value === null) return 'interface {}(nil)';
  if (Array.isArray(value)) return `[]interface {}{${value.map(goSyntax).join(', ')}}`;
  if (typeof value === 'string') return quoteAsGo(value);
  if (typeof value !== 'object') return jsonText(value);
  const members = Object.keys(value as Fields).sort();
  return `map[string]interface {}{${members.map((key) => `${quoteAsGo(key)}:${goSyntax((value as Fields)[key])}`).join(', ')}}`;
}
