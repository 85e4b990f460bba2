"""The defaults for every course. An nbgrader_config.py in the teachers' folder overrides them."""

from pathlib import Path

c = get_config()  # type: ignore[name-defined]  # noqa: F821

c.CourseDirectory.groupshared = True
c.Exchange.assignment_dir = str(Path.home())
c.Exchange.path_includes_course = True
c.ExchangeFactory.collect = "cluster_nbgrader.grading.collect.Collect"
c.ExchangeFactory.fetch_assignment = "cluster_nbgrader.exchange.FetchAssignment"
c.ExchangeFactory.fetch_feedback = "cluster_nbgrader.exchange.FetchFeedback"
c.ExchangeFactory.list = "cluster_nbgrader.exchange.List"
c.ExchangeFactory.release_assignment = "cluster_nbgrader.release.publish.ReleaseAssignment"
c.ExchangeFactory.release_feedback = "cluster_nbgrader.marks.feedback.ReleaseFeedback"
c.ExchangeFactory.submit = "cluster_nbgrader.exchange.Submit"
c.ExchangeSubmit.strict = True
c.ExportApp.plugin_class = "cluster_nbgrader.marks.export.SafeCsv"
c.GenerateFeedback.exporter_class = "cluster_nbgrader.marks.feedback_page.FeedbackExporter"
