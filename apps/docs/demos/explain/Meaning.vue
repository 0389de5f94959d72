<script setup lang="ts">
import { computed, ref } from 'vue';
import { bytes as size } from '../kit/format.ts';
import { describeCount, type ExplainRun, explainedOf } from './demo.ts';
import { bytesOf } from './state.ts';

const props = defineProps<{ run: ExplainRun }>();
const state = computed(() => props.run.state.value);
const explained = computed(() => explainedOf(state.value));
const forms = computed(() => explained.value.forms.map((form) => ({ ...form, bytes: form.make().length })));
const text = ref('');
function ask(): void {
  if (text.value === '') return;
  props.run.act({ type: 'ask', key: text.value });
}
</script>

<template>
  <div class="kit-two explain-meaning">
    <section aria-labelledby="explain-meaning-title">
      <h2 id="explain-meaning-title" class="kit-h">Contents</h2>
      <p class="explain-count"><strong>{{ describeCount(explained) }}</strong></p>
      <dl class="explain-facts">
        <div v-for="[ name, value ] in explained.facts" :key="name"
          ><dt>{{ name }}</dt><dd>{{ value }}</dd></div
        >
      </dl>
      <form class="explain-hexform" @submit.prevent="ask">
        <label
          >Was this key added?
          <input
            v-model="text"
            type="text"
            placeholder="key:5"
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
          /></label
        >
        <button type="submit" class="kit-button" :disabled="text === ''">Ask</button>
      </form>
      <p v-if="state.asked !== null && !run.errorMessage.value" class="explain-answer">{{
        explained.ask(state.asked)
      }}</p>
    </section>
    <section aria-labelledby="explain-forms">
      <h2 id="explain-forms" class="kit-h">Possible conversions</h2>
      <ul class="explain-forms">
        <li v-for="{ id, title, purpose, bytes } in forms" :key="id">
          <span class="holds" aria-hidden="true">✓</span>
          <span
            ><button type="button" class="kit-button small" @click="run.act({ type: 'turn', form: id })"
              >Turn it into {{ title }}</button
            > {{ size(bytes) }}: {{ purpose }}</span
          >
        </li>
        <!-- biome-ignore format: wrapping would change the rendered spaces -->
        <li v-if="forms.length === 0"><span class="holds" aria-hidden="true">✓</span> <span>None, but you can read it, add to it, merge it and write it back in the same format.</span></li>
      </ul>
      <h3 class="explain-cannot">Impossible conversions</h3>
      <ul class="explain-forms">
        <!-- biome-ignore format: wrapping would change the rendered spaces -->
        <li v-for="{ title, why } in explained.refusals" :key="title"><span class="broken" aria-hidden="true">✕</span> <span>Into {{ title }}: <span class="kit-quiet">{{ why }}</span></span></li>
      </ul>
      <p class="kit-quiet">{{ size(bytesOf(state.data).length) }} in all.</p>
    </section>
  </div>
</template>
