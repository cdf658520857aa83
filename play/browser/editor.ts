/** The YAML editor. It applies its text on request, and underlines the loader's errors and warnings. */

import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, setDiagnostics } from "@codemirror/lint";
import { drawSelection, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { type ComponentChildren, h } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Problem } from "../../scenarios/format/input-error.ts";

interface Props {
  readonly text: string;
  readonly file: string;
  readonly problems: readonly Problem[];
  readonly severity: Diagnostic["severity"];
  readonly apply: (text: string) => void;
}

export function Editor({ text, file, problems, severity, apply }: Props): ComponentChildren {
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | undefined>(undefined);
  const latestApply = useRef(apply);
  latestApply.current = apply;
  const run = (): boolean => {
    latestApply.current(view.current!.state.doc.toString());
    return true;
  };
  useLayoutEffect(() => {
    view.current = new EditorView({
      parent: parent.current!,
      extensions: [
        lineNumbers(),
        history(),
        drawSelection(),
        yaml(),
        syntaxHighlighting(classHighlighter),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": "Scenario" }),
        keymap.of([{ key: "Mod-Enter", run }, ...defaultKeymap, ...historyKeymap]),
      ],
    });
    return () => view.current!.destroy();
  }, []);
  useLayoutEffect(() => {
    const { doc } = view.current!.state;
    // Replacing equal text would move the cursor. Text that was not applied stays in the undo history.
    if (doc.toString() !== text)
      view.current!.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
  }, [text]);
  useLayoutEffect(() => {
    const { state } = view.current!;
    const diagnostics = problems.flatMap(({ where, line, column = 1, length = 1, message }): Diagnostic[] => {
      if (where !== file || line === undefined || line > state.doc.lines) return [];
      const { from: start, to: end } = state.doc.line(line);
      const from = Math.min(end, start + column - 1);
      return [{ from, to: Math.min(end, from + length), severity, message }];
    });
    view.current!.dispatch(setDiagnostics(state, diagnostics));
  }, [problems]);
  return h(
    "section",
    { class: "editor" },
    h(
      "div",
      { class: "buttons" },
      h("h2", null, file),
      h("button", { class: "primary", title: "Ctrl+Enter", onClick: run }, "Apply"),
    ),
    h("div", { ref: parent }),
  );
}
