import axe, { type AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';

/** A desktop, a tablet and a phone. */
export const windowSizes = [
  { width: 1440, height: 900 },
  { width: 1024, height: 768 },
  { width: 390, height: 844 },
] as const;

/** Returns by how many pixels the window, or a region that must not scroll sideways, is overflowed. */
export const horizontalOverflow = (page: Page): Promise<number> =>
  page.evaluate(`Math.max(...[...document.querySelectorAll('html, .frame, #view, #side, .drawer-body')]
    .map((element) => element.scrollWidth - element.clientWidth))`);

export async function accessibilityViolations(page: Page): Promise<readonly string[]> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<AxeResults>(
    "axe.run(document, { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'] })",
  );
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
  );
}
