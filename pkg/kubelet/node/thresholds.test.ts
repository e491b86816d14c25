import { parseThresholds } from './thresholds.ts';

test.each([
  ['evictionHard', '-1%', 'must be >= 0%'],
  ['evictionHard', 'half%', 'invalid syntax'],
  ['evictionHard', '0', 'must be positive'],
  ['evictionSoftGracePeriod', 'soon', 'invalid duration'],
  ['evictionSoftGracePeriod', '-1s', 'must be a positive value'],
  ['evictionMinimumReclaim', '0%', 'must be positive'],
])('rejects %s: %s', (field, value, message) => {
  expect(() => parseThresholds({ evictionHard: {}, [field]: { 'memory.available': value } })).toThrow(message);
});
