/** Two people meet in a corridor. Each looks where the other stands, and steps to the other side. They pass when both stand still, apart. */
export const corridor = {
  initial: () => [{ sides: [0, 0], seen: [null, null] }],
  *next({ sides, seen }) {
    for (const i of [0, 1])
      if (seen[i] === null) yield { action: `${i} looks`, state: { sides, seen: seen.with(i, sides[1 - i]) } };
      else yield { action: `${i} steps`, state: { sides: sides.with(i, 1 - seen[i]), seen: seen.with(i, null) } };
  },
};

export const decided = ({ sides, seen }) =>
  sides[0] !== sides[1] && seen.every((each) => each === null) ? 'pass' : null;
