/** The results of probes, and their comparison with limits. */

/** Results by name: a number, for which less is better, or a list of observations, such as warnings. */
export type Figures = Record<string, number | readonly string[]>;

/** Describes each figure that is missing, exceeds its limit, or has an observation that its limit does not list. */
export function regressions(figures: Figures, limits: Figures): string[] {
  return Object.entries(limits).flatMap(([name, limit]) => {
    const figure = figures[name];
    if (typeof figure === 'number' && typeof limit === 'number') {
      return figure <= limit ? [] : [`${name} is ${Math.round(figure)}, above ${Math.round(limit)}`];
    }
    if (typeof figure === 'object' && typeof limit === 'object') {
      return [...new Set(figure)].filter((each) => !limit.includes(each)).map((each) => `${name}: ${each}`);
    }
    return [`${name} was not measured`];
  });
}
