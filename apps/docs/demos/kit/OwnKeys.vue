<script setup lang="ts">
/** Feeds the reader's list to a sketch, and compares its answers with the exact ones. */
import { computed, ref, shallowRef } from 'vue';
import type { ComparisonSteps } from './comparison.ts';
import KeyInput from './KeyInput.vue';
import KeyList from './KeyList.vue';
import { type Field, type KeySet, keysOf } from './keys.ts';
import { useSlices } from './use-slices.ts';

const props = defineProps<{
  compare: (keySet: KeySet) => ComparisonSteps;
  /** The values that `compare` depends on. */
  settings: readonly unknown[];
}>();

const source = shallowRef<{ readonly text: string; readonly title: string } | null>(null);
const field = ref<Field>();
const list = computed(
  () => source.value && { title: source.value.title, keySet: keysOf(source.value.text, field.value) },
);
const settingsText = computed(() => JSON.stringify(props.settings));
const inputs = computed(() => [list.value, settingsText.value]);
const latest = useSlices(
  () => inputs.value,
  function* () {
    if (list.value === null) return;
    const used = inputs.value;
    for (const comparison of props.compare(list.value.keySet)) yield { used, comparison };
  },
);
/** A result for earlier inputs is never shown. */
const comparison = computed(() => (latest.value?.used === inputs.value ? latest.value.comparison : undefined));

const key = ref('');
const rows = computed(() => {
  const { rows = [], lookUp } = comparison.value ?? {};
  return lookUp && key.value.trim() !== '' ? [...rows, lookUp(key.value.trim())] : rows;
});

const keyList = ref<InstanceType<typeof KeyList>>();
/** Uses a list that was pasted elsewhere, and takes the reader to its result. */
function open(text: string): void {
  keyList.value!.use(text);
  show();
}

function show(): void {
  const heading = (keyList.value!.$el as HTMLElement).querySelector('h2')!;
  heading.focus({ preventScroll: true });
  heading.scrollIntoView();
}

defineExpose({ open, show, hasList: computed(() => list.value !== null) });
</script>

<template>
  <KeyList
    ref="keyList"
    heading="Your own keys"
    :list="list"
    @use="(text, title) => (source = { text, title })"
    @field="field = $event"
  >
    <template v-if="comparison">
      <p>{{ comparison.sketch }}</p>
      <table class="kit-table kit-comparison">
        <thead>
          <tr>
            <th scope="col">Question</th>
            <th scope="col" class="figure">Sketch</th>
            <th scope="col" class="figure">Exact</th>
            <th scope="col">Stated error</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="({ question, estimate, exact, statedError }, i) in rows" :key="i">
            <th scope="row">{{ question }}</th>
            <td class="figure">{{ estimate }}</td>
            <td class="figure">{{ exact }}</td>
            <td>{{ statedError }}</td>
          </tr>
        </tbody>
      </table>
      <label v-if="comparison.lookUp">Look up a key in your list <KeyInput v-model="key" @list="open" /></label>
    </template>
    <p v-else-if="list">Adding the keys …</p>
  </KeyList>
</template>
