import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type { Event } from '../../../generated/types/core-v1.ts';
import type { FieldError, KindBehavior } from '../../behavior.ts';
import { columnsOf, nameOf, stringAt } from '../../columns.ts';
import { immutable, invalid, invalidAll, required } from '../../field-errors.ts';
import { ageOf } from '../../meta/time.ts';
import { checkQualifiedName } from '../../names.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength } from '../../text.ts';
import { sameTyped } from '../../../base/same-json.ts';

const shortMax = 128;
const noteMax = 1024;

/** Fields that events.k8s.io/v1 names differently. The functions below use the names of core/v1. */
const renamed: readonly (readonly [core: string, events: string])[] = [
  ['involvedObject', 'regarding'],
  ['message', 'note'],
  ['source', 'deprecatedSource'],
  ['firstTimestamp', 'deprecatedFirstTimestamp'],
  ['lastTimestamp', 'deprecatedLastTimestamp'],
  ['count', 'deprecatedCount'],
  ['reportingComponent', 'reportingController'],
];

export function isNewEvent(object: JsonObject): boolean {
  return object['apiVersion'] === 'events.k8s.io/v1';
}

/** Returns the event with the names of core/v1. */
export function coreEvent(object: JsonObject): JsonObject {
  if (!isNewEvent(object)) return object;
  const names = new Map(renamed.map(([core, events]) => [events, core]));
  return Object.fromEntries(
    Object.entries({ ...object, apiVersion: 'v1' }).map(([key, value]) => [names.get(key) ?? key, value]),
  );
}

/** Returns the event with the names of events.k8s.io/v1. */
export function newEvent(object: JsonObject): JsonObject {
  if (isNewEvent(object)) return object;
  const names = new Map(renamed);
  return Object.fromEntries(
    Object.entries({ ...object, apiVersion: 'events.k8s.io/v1' }).map(([key, value]) => [names.get(key) ?? key, value]),
  );
}

/**
 * Requires that an event has the namespace of its object. Events with eventTime may have any namespace, except those
 * about objects without one.
 */
function namespaceErrors(event: JsonObject, timed: boolean): readonly FieldError[] {
  const own = stringAt(event, 'metadata', 'namespace');
  const target = stringAt(event, 'involvedObject', 'namespace');
  const fits = target === '' ? ['default', timed ? 'kube-system' : ''].includes(own) : timed || own === target;
  return fits ? [] : [invalid('involvedObject.namespace', target, 'does not match event.namespace')];
}

function seriesErrors(event: Event): readonly FieldError[] {
  const series = event.series;
  if (series === undefined) return [];
  return [
    ...((series.count ?? 0) < 2 ? [invalid('series.count', '', 'should be at least 2')] : []),
    ...((series.lastObservedTime ?? '') === '' ? [required('series.lastObservedTime')] : []),
  ];
}

/** Events with eventTime must name their reporter. The empty value in these messages is upstream's. */
function reportErrors(event: Event, component: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const short = (field: string, value: string): void => {
    if (value === '') errors.push(required(field));
    if (byteLength(value) > shortMax)
      errors.push(invalid(field, '', `can have at most ${String(shortMax)} characters`));
  };
  const reporter = event.reportingComponent ?? '';
  if (reporter === '') errors.push(required(component));
  errors.push(...invalidAll(component, reporter, checkQualifiedName(reporter)));
  short('reportingInstance', event.reportingInstance ?? '');
  short('action', event.action ?? '');
  short('reason', event.reason ?? '');
  if (byteLength(event.message ?? '') > noteMax)
    errors.push(invalid('message', '', `can have at most ${String(noteMax)} characters`));
  return errors;
}

/** Returns errors for fields of core/v1 that events.k8s.io/v1 does not allow. */
function unsetErrors(event: Event): readonly FieldError[] {
  const set = {
    firstTimestamp: (event.firstTimestamp ?? '') !== '',
    lastTimestamp: (event.lastTimestamp ?? '') !== '',
    count: (event.count ?? 0) !== 0,
    source: (event.source?.component ?? '') !== '' || (event.source?.host ?? '') !== '',
  };
  return Object.entries(set).flatMap(([field, given]) => (given ? [invalid(field, '', 'needs to be unset')] : []));
}

/** Returns the errors that apply to both APIs. */
function commonErrors(object: JsonObject): readonly FieldError[] {
  const core = coreEvent(object);
  const event = core as Event;
  const timed = (event.eventTime ?? '') !== '';
  return [
    ...namespaceErrors(core, timed),
    ...(timed ? reportErrors(event, isNewEvent(object) ? 'reportingController' : 'reportingComponent') : []),
  ];
}

function validate(object: JsonObject): readonly FieldError[] {
  const errors = commonErrors(object);
  if (!isNewEvent(object)) return errors;
  const event = coreEvent(object) as Event;
  return [
    ...errors,
    ...seriesErrors(event),
    ...((event.eventTime ?? '') === '' ? [required('eventTime')] : []),
    ...(event.type === 'Normal' || event.type === 'Warning'
      ? []
      : [invalid('type', '', `has invalid value: ${event.type ?? ''}`)]),
    ...unsetErrors(event),
  ];
}

const reference = (value: JsonValue | undefined): JsonObject =>
  structValue('io.k8s.api.core.v1.ObjectReference', value);
const text = (value: JsonValue | undefined): JsonValue => value ?? '';
const orNull = (value: JsonValue | undefined): JsonValue => value ?? null;

/**
 * The immutable fields of events.k8s.io/v1 and their format in messages. Upstream uses the names of core/v1 here,
 * except for the reporter.
 */
const immutableFields: readonly (readonly [field: string, shown: (value: JsonValue | undefined) => JsonValue])[] = [
  ['involvedObject', reference],
  ['reason', text],
  ['message', text],
  ['source', (value) => structValue('io.k8s.api.core.v1.EventSource', value)],
  ['firstTimestamp', orNull],
  ['lastTimestamp', orNull],
  ['count', (value) => value ?? 0],
  ['reason', text],
  ['type', text],
  ['eventTime', orNull],
  ['action', text],
  ['related', (value) => (value === undefined ? null : reference(value))],
  ['reportingController', text],
  ['reportingInstance', text],
];

function validateUpdate(object: JsonObject, old: JsonObject): readonly FieldError[] {
  const errors = commonErrors(object);
  if (!isNewEvent(object)) return errors;
  const named = (event: JsonObject): JsonObject => {
    const core = coreEvent(event);
    return { ...core, reportingController: core['reportingComponent'] as JsonValue };
  };
  const [next, before] = [named(object), named(newEvent(old))];
  return [
    ...errors,
    ...(sameTyped(next['series'], before['series']) ? [] : seriesErrors(next as Event)),
    ...immutableFields.flatMap(([field, shown]) => immutable(field, shown(next[field]), shown(before[field]))),
  ];
}

function source(event: Event): string {
  const first = (...words: readonly (string | undefined)[]): string =>
    words.find((word) => word !== undefined && word !== '') ?? '';
  const component = first(event.source?.component, event.reportingComponent);
  const instance = first(event.source?.host, event.reportingInstance);
  return instance === '' ? component : `${component}, ${instance}`;
}

function row(object: JsonObject, nowMs: number): { readonly cells: readonly (string | number)[] } {
  const event = coreEvent(object) as Event;
  const first = (event.firstTimestamp ?? '') === '' ? (event.eventTime ?? undefined) : event.firstTimestamp;
  const last =
    event.series === undefined
      ? (event.lastTimestamp ?? '') === ''
        ? first
        : event.lastTimestamp
      : event.series.lastObservedTime;
  const count =
    event.series === undefined ? ((event.count ?? 0) === 0 ? 1 : (event.count ?? 1)) : (event.series.count ?? 0);
  const target = event.involvedObject ?? {};
  const name = target.name ?? '';
  return {
    cells: [
      ageOf(last, nowMs),
      event.type ?? '',
      event.reason ?? '',
      name === '' ? (target.kind ?? '').toLowerCase() : `${(target.kind ?? '').toLowerCase()}/${name}`,
      target.fieldPath ?? '',
      source(event),
      (event.message ?? '').trim(),
      ageOf(first, nowMs),
      count,
      nameOf(object),
    ],
  };
}

export const event: KindBehavior = {
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: true,
  defaultPropagation: 'Unsupported',
  validate,
  validateUpdate,
  columns: columnsOf(
    'Last Seen',
    'Type',
    'Reason',
    'Object',
    '*Subobject',
    '*Source',
    'Message',
    '*First Seen',
    '*Count',
    '*Name',
  ).map((column) => (column.name === 'Name' ? { ...column, format: 'name' } : column)),
  row,
  selectableFields: (object) => {
    const core = coreEvent(object);
    const involved = ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map(
      (name) => [`involvedObject.${name}`, stringAt(core, 'involvedObject', name)] as const,
    );
    const own = [
      ['reason', stringAt(core, 'reason')],
      ['reportingComponent', stringAt(core, 'reportingComponent')],
      ['type', stringAt(core, 'type')],
      [
        'source',
        stringAt(core, 'source', 'component') === ''
          ? stringAt(core, 'reportingComponent')
          : stringAt(core, 'source', 'component'),
      ],
    ] as const;
    return { ...Object.fromEntries(involved), ...Object.fromEntries(own) };
  },
};
