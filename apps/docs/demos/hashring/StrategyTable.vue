<script setup lang="ts">
/** The strategies and what each can do; choosing one is an event like any other, and moves keys. */
import { computed } from 'vue';
import type { HashRingRun } from './demo.ts';
import { refusal } from './state.ts';
import { STRATEGIES, type Strategy } from './strategies.ts';

const props = defineProps<{ run: HashRingRun }>();
const state = computed(() => props.run.state.value);
const why = (strategy: Strategy): string | undefined =>
  refusal(state.value, { type: 'strategy', strategy: strategy.name });
const reason = computed(() => STRATEGIES.map(why).find((one) => one !== undefined));

const abilities = (strategy: Strategy): { name: string; can: boolean; text: string }[] => {
  const { weights, owners, removal, minimal, ranges } = strategy.capabilities;
  const yes = (can: boolean): { can: boolean; text: string } => ({ can, text: can ? 'yes' : 'no' });
  return [
    { name: 'Weights', ...yes(weights) },
    { name: 'Replicas', ...yes(owners) },
    { name: 'Removable nodes', can: removal === 'any', text: removal === 'any' ? 'any' : 'the last' },
    { name: 'Minimal movement', ...yes(minimal) },
    { name: 'Migration plan', ...yes(ranges) },
  ];
};
</script>

<template>
  <section class="kit-part" aria-labelledby="ring-strategies">
    <h2 id="ring-strategies" class="kit-h">Other ways to place keys</h2>
    <div class="kit-scroll" tabindex="0" role="region" aria-label="Strategies and what they can do">
      <table class="kit-table stacked ring-strategies">
        <thead>
          <tr>
            <th scope="col">Strategy</th>
            <th scope="col">Which node gets a key</th>
            <th v-for="{ name } in abilities(STRATEGIES[0]!)" :key="name" scope="col">{{ name }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="strategy in STRATEGIES" :key="strategy.name" :class="{ shown: state.strategy === strategy.name }">
            <th scope="row">
              <label>
                <input
                  type="radio"
                  name="strategy"
                  :value="strategy.name"
                  :checked="state.strategy === strategy.name"
                  :disabled="why(strategy) !== undefined"
                  @change="run.act({ type: 'strategy', strategy: strategy.name })"
                />
                {{ strategy.title }}
              </label>
            </th>
            <td>{{ strategy.rule }}</td>
            <td
              v-for="{ name, can, text } in abilities(strategy)"
              :key="name"
              :data-label="name"
              :class="can ? 'holds' : 'cannot'"
            >
              <span aria-hidden="true">{{ can ? '✓' : '–' }}</span> {{ text }}
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <p v-if="reason" class="kit-quiet">{{ reason }}</p>
  </section>
</template>
