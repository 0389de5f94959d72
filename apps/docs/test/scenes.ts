/** Ways to go through a scene of the player without a page. Each gives the stage at its end, and the sentences on the way. */
import { expect } from 'vitest';
import { rulesOf } from '../demos/player/rules.ts';
import { actsOf } from '../demos/player/scenario.ts';
import { choices, demoOf } from '../demos/player/scene.ts';
import { chosenBySeed } from '../demos/player/seed.ts';

/** Takes the acts that `next` gives, until it gives null. */
function walk(scene, begin, next) {
  const demo = demoOf(scene);
  const said = [];
  let stage = begin ?? demo.start(demo.defaults);
  for (let id = next(stage, null, 0); id !== null;) {
    const before = stage;
    stage = demo.step(before, id);
    said.push(demo.narrate(before, id, stage));
    id = next(stage, before, said.length);
  }
  return { stage, said };
}

/** One press of Play, from this stage or from the start. */
export function playOf(scene) {
  const rules = rulesOf(scene);
  return (begin = null) =>
    walk(scene, begin, (stage, before, count) => {
      expect(count, 'the events of one press').toBeLessThan(200);
      if (before === null) return rules.next(stage) ?? rules.begin(stage);
      return rules.isStop(before, stage) ? null : rules.next(stage);
    });
}

/** A run in the words of `scenario.ts`. */
export function wished(scene, commands, begin = null) {
  const demo = demoOf(scene);
  const acts = actsOf(scene, begin ?? demo.start(demo.defaults), commands, demo.step);
  return walk(scene, begin, (_stage, _before, count) => acts[count] ?? null);
}

/** The way that is laid out for this goal. */
export const wayTo = (scene, goal) => wished(scene, scene.goals.find(({ id }) => id === goal).solution.commands);

/** A person who chooses at random, and now and then does harm. */
export const atRandom = (scene, { seed, events }) =>
  walk(scene, null, (stage, _before, count) =>
    count < events ? chosenBySeed(stage, choices(scene, stage), 'some', seed * 1_000 + count) : null,
  );

/** The same scene on a protocol that is changed so. */
export const changed = (scene, change) => ({
  ...scene,
  variants: scene.variants.map(({ system, ...rest }) => ({
    ...rest,
    system: { ...system, protocol: change(system.protocol) },
  })),
});

/** For a scene in which Play continues until a decision. */
export function holdAtRandom(scene, seeds) {
  for (let seed = 1; seed <= seeds; seed++) {
    const { stage, said } = atRandom(scene, { seed, events: 100 });
    const restarts = choices(scene, stage).flatMap(({ type, id }) => (type === 'restart' ? [id] : []));
    const end = playOf(scene)(wished(scene, restarts, stage).stage);
    expect(end.stage.world.violation(), `seed ${seed}`).toBeNull();
    expect(end.said.at(-1), `seed ${seed}`).toMatch(/majority has accepted|client hears/);
    expect([...said, ...end.said].join('\n'), `seed ${seed}`).not.toMatch(/undefined|null|NaN| {2}/);
  }
}
