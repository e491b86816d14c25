import type { Text } from '../../diagnosis/model/language.ts';
import type { Store } from './store.ts';

interface SelectProps {
  readonly store: Store;
  readonly label: Text;
  readonly value: string;
  /** Pairs of value and label. */
  readonly options: readonly (readonly [string, string])[];
  readonly choose: (value: string) => void;
}

/** A labeled drop-down. */
export function Select({ store, label, value, options, choose }: SelectProps) {
  return (
    <select aria-label={store.t(label)} value={value} onChange={({ currentTarget }) => choose(currentTarget.value)}>
      {options.map(([key, text]) => (
        <option key={key} value={key}>
          {text}
        </option>
      ))}
    </select>
  );
}
