package origin

import "mirrornet/pkg/origin/ensembl"

// surveyGroup shows the new group to Survey, and lengthens it while its results depend on later lines. The caller
// holds w.mu.
func (w *worker) surveyGroup() error {
	g := &w.group

	for unseen := g.lines; ; {
		state, err := w.survey(unseen)
		w.surveyEnded = state == ensembl.SurveyEnded
		if state != ensembl.SurveyWaits || err != nil {
			return err
		}

		if unseen, err = w.lines.next(nil, groupLines); err != nil {
			return nil // the next group gets this error again
		}
		g.lines = append(g.lines, unseen...)
	}
}

// survey calls Survey. The worker has no permit afterwards, so it may wait for the client.
func (w *worker) survey(lines []ensembl.Line) (state ensembl.SurveyState, err error) {
	defer w.finish(&err)

	if err := w.step(); err != nil {
		return state, err
	}
	if state, err = w.answers.Survey(w.timeout.ctx, lines); err != nil {
		return state, w.timeout.cause(err)
	}
	return state, nil
}
