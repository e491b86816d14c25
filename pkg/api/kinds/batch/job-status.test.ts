import { describe, expect, test } from '@jest/globals';
import type { JsonObject } from '../../../base/json.ts';
import { jobStatusErrors } from './job-status.ts';

const [start, end] = ['2026-01-01T00:00:00Z', '2026-01-01T00:01:00Z'];
const conditions = (...types: readonly string[]): JsonObject => ({
  conditions: types.map((type) => ({ type, status: 'True' })),
});
const found = (status: JsonObject, old: JsonObject = {}, spec: JsonObject = {}): readonly string[] =>
  jobStatusErrors({ spec, status } as never, { spec, status: old } as never).map(
    ({ field, message }) => `${field}: ${message}`,
  );

describe('the status of a Job', () => {
  test('final conditions are consistent', () => {
    expect(found({ ...conditions('SuccessCriteriaMet', 'Complete'), startTime: start, completionTime: end })).toEqual(
      [],
    );
    expect(found(conditions('Complete'))).toEqual([
      'status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition',
      'status.completionTime: Required value: completionTime is required for Complete jobs',
      'status.startTime: Required value: startTime is required for finished job',
    ]);
    expect(found({ ...conditions('FailureTarget', 'Failed'), startTime: start, active: 1 })).toEqual([
      'status.active: Invalid value: 1: active>0 is invalid for finished job',
    ]);
  });

  test('finished Jobs and their counts do not go back', () => {
    const done = { ...conditions('FailureTarget', 'Failed'), startTime: start, failed: 2 };
    expect(found({ startTime: start, failed: 1 }, done)).toEqual([
      'status.conditions: Invalid value: cannot disable the terminal Failed=True condition',
      'status.conditions: Invalid value: cannot disable the terminal FailureTarget=True condition',
      'status.failed: Invalid value: 1: cannot decrease the failed counter',
    ]);
    expect(found({ startTime: end }, { startTime: start })).toEqual([
      `status.startTime: Invalid value: "${end}": field is immutable for unsuspended job once set`,
    ]);
  });

  test('only indexed Jobs have index counts', () => {
    expect(found({ completedIndexes: '0' }, {}, { completions: 2, completionMode: 'Indexed' })).toEqual([]);
    expect(found({ completedIndexes: '0' }, {}, { completions: 2 })).toEqual([
      'status.completedIndexes: Invalid value: "0": cannot set non-empty completedIndexes when non-indexed completion mode',
    ]);
    expect(
      found(
        { completedIndexes: '0,1', failedIndexes: '1' },
        {},
        { completions: 2, completionMode: 'Indexed', backoffLimitPerIndex: 1 },
      ),
    ).toEqual(['status.failedIndexes: Invalid value: "1": failedIndexes and completedIndexes overlap at index: 1']);
  });
});
