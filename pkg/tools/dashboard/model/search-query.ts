import { matchesLabels, SelectorError, type Labels, type Requirement } from '../../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../api/selectors/parse-label-selector.ts';
import { unlessThrown } from '../../../base/errors.ts';

/** Reports whether an item with this text and these labels matches a query. */
export type Matcher = (text: string, labels?: Labels) => boolean;

function requirementsOf(word: string): readonly Requirement[] | undefined {
  if (!word.includes('=')) return undefined;
  return unlessThrown(SelectorError, () => parseLabelSelector(word));
}

/**
 * Parses a query such as `web shop tier=frontend`. Every word must match: one with `=` or `!=` as a label selector, and
 * any other as a case-insensitive substring.
 */
export function parseQuery(query: string): Matcher {
  const words: string[] = [];
  const requirements: Requirement[] = [];
  for (const word of query.split(/\s+/).filter((one) => one !== '')) {
    const selector = requirementsOf(word);
    if (selector === undefined) words.push(word.toLowerCase());
    else requirements.push(...selector);
  }
  return (text, labels) => {
    const lower = text.toLowerCase();
    return words.every((word) => lower.includes(word)) && matchesLabels(requirements, labels);
  };
}
