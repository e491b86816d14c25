import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import type { Placeholders } from './placeholders.ts';

export interface NormaliseOptions {
  readonly placeholders: Placeholders;
  /** Keep metadata.managedFields; few scenarios are about them. */
  readonly managedFields: boolean;
}

/** A shorter string in such a field comes from the scenario. */
const certificateLengthMin = 200;
const continueLengthMin = 20;
const token = /^[\w-]{10,}\.[\w-]{10,}\.[\w-]{10,}$/;
const ipv4 = /\b\d+\.\d+\.\d+\.\d+\b/g;
const nodePortRange = { lowest: 30_000, highest: 32_767 };

/** Returns an object with placeholders for values that differ between runs. */
export function normalizeObject(object: JsonValue, options: NormaliseOptions): JsonValue {
  options.placeholders.learnFrom(object);
  return normalised(object, '', options);
}

/** Normalizes a whole response, which may be a list. */
export function normalizeBody(body: JsonValue, options: NormaliseOptions): JsonValue {
  return normalizeObject(isList(body) ? withAnyVersion(body) : body, options);
}

function isList(body: JsonValue): body is JsonObject {
  if (!isJsonObject(body)) return false;
  return Array.isArray(body['items']) || Array.isArray(body['rows']) || /List$/.test(String(body['kind']));
}

/** Replaces the resourceVersion with a wildcard. Lists and bookmarks have the global one, which any write changes. */
export function withAnyVersion(object: JsonObject): JsonObject {
  const { metadata } = object;
  if (!isJsonObject(metadata) || !isVersion(metadata['resourceVersion'])) return object;
  return { ...object, metadata: { ...metadata, resourceVersion: '<rv>' } };
}

function isVersion(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && /^\d+$/.test(value) && value !== '0';
}

/** `key` is the field that holds the value, or the list that contains it. */
function normalised(value: JsonValue, key: string, options: NormaliseOptions): JsonValue {
  const { placeholders } = options;
  if (typeof value === 'string') return fieldRules.get(key)?.(value, options) ?? placeholders.text(value);
  if (typeof value === 'number') return isAllocatedPort(value, key, placeholders) ? '<nodePort>' : value;
  if (Array.isArray(value)) {
    const list = value as readonly JsonValue[];
    const ordered = key === 'managedFields' ? [...list].sort((a, b) => compareTexts(writerOf(a), writerOf(b))) : list;
    return ordered.map((element) => normalised(element, key, options));
  }
  if (!isJsonObject(value)) return value;
  return Array.isArray(value['columnDefinitions']) && Array.isArray(value['rows'])
    ? normalisedTable(value, options)
    : normalisedFields(value, options);
}

function normalisedFields(object: JsonObject, options: NormaliseOptions): JsonObject {
  return Object.fromEntries(
    Object.entries(object)
      .filter(([key]) => key !== 'managedFields' || options.managedFields)
      .map(([key, field]) => [options.placeholders.text(key), normalised(field ?? null, key, options)]),
  );
}

function isAllocatedPort(port: number, key: string, placeholders: Placeholders): boolean {
  return (
    (key === 'nodePort' || key === 'healthCheckNodePort') &&
    port >= nodePortRange.lowest &&
    port <= nodePortRange.highest &&
    !placeholders.isSent(String(port))
  );
}

/** The server sorts an object's managers by time. */
function writerOf(entry: JsonValue): string {
  if (!isJsonObject(entry)) return '';
  return ['operation', 'manager', 'subresource', 'apiVersion'].map((key) => String(entry[key] ?? '')).join('|');
}

export function compareTexts(a: string, b: string): number {
  return a.localeCompare(b);
}

/** Normalizes strings by field name. Undefined selects the default rule. */
const fieldRules = new Map<string, (text: string, options: NormaliseOptions) => JsonValue | undefined>([
  ['resourceVersion', (text, { placeholders }) => (isVersion(text) ? placeholders.numbered('rv', text) : undefined)],
  ['continue', (text) => (text.length > continueLengthMin ? '<continue>' : undefined)],
  [
    'token',
    (text, options) => (token.test(text) && !options.placeholders.isSent(text) ? claimsOf(text, options) : undefined),
  ],
  ['certificate', (text) => (text.length > certificateLengthMin ? '<certificate>' : undefined)],
  [
    'caBundle',
    (text, { placeholders }) =>
      text.length > certificateLengthMin && !placeholders.isSent(text) ? '<caBundle>' : undefined,
  ],
  ['ca.crt', (text) => (text.includes('CERTIFICATE') ? '<ca>' : undefined)],
  ['serverAddress', () => '<address>'],
  ['authentication.kubernetes.io/credential-id', () => '<credential-id>'],
  ['clusterIP', allocatedAddress],
  ['clusterIPs', allocatedAddress],
]);

function allocatedAddress(text: string, { placeholders }: NormaliseOptions): string | undefined {
  return /^[\d.]+$|:/.test(text) && !placeholders.isSent(text) ? '<ip>' : undefined;
}

/** A service account token is compared by its claims, and by its lifetime instead of its timestamps. */
function claimsOf(jwt: string, options: NormaliseOptions): JsonValue {
  let claims: unknown;
  try {
    claims = JSON.parse(Buffer.from(jwt.split('.')[1] ?? '', 'base64url').toString());
  } catch {
    return '<token>';
  }
  if (!isJsonObject(claims)) return '<token>';
  const { exp, iat } = claims;
  const timeless = Object.entries(claims).map(([key, claim]) => [key, timelessClaim(key, claim)]);
  const lifetime = typeof exp === 'number' && typeof iat === 'number' ? { 'exp-iat': exp - iat } : {};
  return { '<jwt>': normalised({ ...Object.fromEntries(timeless), ...lifetime } as JsonObject, '', options) };
}

function timelessClaim(key: string, claim: JsonValue | undefined): JsonValue | undefined {
  if (['exp', 'iat', 'nbf'].includes(key) && typeof claim === 'number') return '<epoch>';
  if (key === 'jti') return '<id>';
  if (key === 'iss') return '<issuer>';
  return key === 'kubernetes.io' && isJsonObject(claim) && claim['warnafter'] !== undefined
    ? { ...claim, warnafter: '<epoch>' }
    : claim;
}

/** Removes the column descriptions of a Table, whose wording differs between servers. */
function normalisedTable(table: JsonObject, options: NormaliseOptions): JsonObject {
  const columns = jsonObjects(table['columnDefinitions']);
  const { columnDefinitions: _columns, rows: _rows, ...rest } = table;
  return {
    ...normalisedFields(rest, options),
    columnDefinitions: columns.map(({ name, type, format, priority }) => ({ name, type, format, priority })),
    rows: jsonObjects(table['rows']).map(({ cells, ...row }) => ({
      cells: (cells as readonly JsonValue[]).map((cell, index) =>
        normalisedCell(cell, String(columns[index]?.['name']), options.placeholders),
      ),
      ...normalisedFields(row, options),
    })),
  };
}

/** As in a column of `kubectl get`, such as "5m12s". */
export function isAge(cell: string): boolean {
  return /^(?:\d+[ywdhms]){1,3}(?: ago)?$|^<unknown>$|^<invalid>$/.test(cell);
}

function normalisedCell(cell: JsonValue, column: string, placeholders: Placeholders): JsonValue {
  if (typeof cell !== 'string') return cell;
  if (isAge(cell) && !placeholders.isSent(`"${cell}"`)) return '<age>';
  const text = placeholders.text(cell);
  if (!/IP|Port/i.test(column)) return text;
  return text
    .replace(ipv4, (address) => placeholders.unlessSent(address, '<ip>'))
    .replace(/:(3[0-2]\d{3})\b/g, (all, port: string) => (placeholders.isSent(port) ? all : ':<nodePort>'));
}
