<script setup lang="ts">
/** The chosen operation in words: everything that can be done by dragging, and what it gives and takes. */
import { valueText } from '@dsys/drawing';
import { computed, nextTick, ref } from 'vue';
import { formOf, type Kind, withForm } from './models.ts';
import { ANSWERS, type Drawn, MAX_CLIENTS, MAX_TIME, parseValue, type Value } from './operation.ts';

const props = defineProps<{ kind: Kind; operation: Drawn }>();
const emit = defineEmits<{ change: [change: Drawn]; remove: []; refuse: [why: string] }>();

const form = computed(() => formOf(props.kind, props.operation.f)!);
const pair = computed(() =>
  Array.isArray(props.operation.input) ? (props.operation.input as readonly Value[]) : [null, null],
);
const first = ref<HTMLSelectElement>();

const change = (fields: Partial<Drawn>): void => emit('change', { ...props.operation, ...fields });

function typed(event: Event, then: (value: Value) => void): void {
  const input = event.target as HTMLInputElement;
  try {
    then(parseValue(input.value));
  } catch (error) {
    emit('refuse', error instanceof Error ? error.message : String(error));
  }
}

function choose(event: Event): void {
  const chosen = formOf(props.kind, (event.target as HTMLSelectElement).value);
  if (chosen !== undefined) emit('change', withForm(chosen, props.operation));
}

/** A number that one typed, or the nearest that there is. */
function whole({ target }: Event): number {
  const { value, min, max } = target as HTMLInputElement;
  return Math.max(Number(min), Math.min(Number(max), Math.round(Number(value))));
}
const TITLES: Record<Drawn['answer'], string> = { ok: 'ok', info: 'none: unknown', fail: 'it failed' };

defineExpose({ focus: () => nextTick(() => first.value?.focus()) });
</script>

<template>
  <div class="check-editor" role="group" aria-label="The chosen operation">
    <label
      >Operation
      <select ref="first" :value="operation.f" @change="choose">
        <option v-for="{ f } in kind.forms" :key="f" :value="f">{{ f }}</option>
      </select>
    </label>
    <label v-if="kind.hasKeys || operation.key !== null"
      >Key
      <input
        type="text"
        size="4"
        :value="operation.key ?? ''"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        @change="change({ key: ($event.target as HTMLInputElement).value.trim() || null })"
      />
    </label>
    <label v-if="form.takes === 'value'"
      >Value
      <input
        type="text"
        size="4"
        :value="valueText(operation.input)"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        @change="typed($event, (input) => change({ input }))"
      />
    </label>
    <template v-if="form.takes === 'pair'">
      <label
        >From
        <input
          type="text"
          size="3"
          :value="valueText(pair[0])"
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
          @change="typed($event, (from) => change({ input: [from, pair[1] ?? null] }))"
        />
      </label>
      <label
        >To
        <input
          type="text"
          size="3"
          :value="valueText(pair[1])"
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
          @change="typed($event, (to) => change({ input: [pair[0] ?? null, to] }))"
        />
      </label>
    </template>
    <label
      >Answer
      <select
        :value="operation.answer"
        @change="change({ answer: ($event.target as HTMLSelectElement).value as Drawn['answer'] })"
      >
        <option v-for="answer in ANSWERS" :key="answer" :value="answer">{{ TITLES[answer] }}</option>
      </select>
    </label>
    <label v-if="form.gives === 'value' && operation.answer === 'ok'"
      >Gives
      <input
        type="text"
        size="4"
        :value="valueText(operation.output)"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        @change="typed($event, (output) => change({ output }))"
      />
    </label>
    <label v-if="form.gives === 'flag' && operation.answer === 'ok'"
      >Gives
      <select
        :value="String(operation.output !== false)"
        @change="change({ output: ($event.target as HTMLSelectElement).value === 'true' })"
      >
        <option value="true">true: done</option>
        <option value="false">false: not done</option>
      </select>
    </label>
    <label
      >Client
      <input
        type="number"
        min="1"
        :max="MAX_CLIENTS"
        :value="operation.client + 1"
        @change="change({ client: whole($event) - 1 })"
      />
    </label>
    <label
      >Called at
      <input
        type="number"
        min="0"
        :max="MAX_TIME"
        :value="operation.start"
        @change="change({ start: whole($event) })"
      />
    </label>
    <label v-if="operation.answer !== 'info'"
      >Answered at
      <input type="number" min="0" :max="MAX_TIME" :value="operation.end" @change="change({ end: whole($event) })" />
    </label>
    <button type="button" class="kit-button" @click="emit('remove')">Delete it</button>
  </div>
</template>
