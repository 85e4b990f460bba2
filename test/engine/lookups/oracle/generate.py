"""Records in answers.json what ansible-core returns for each line of calls.txt, in a play beside
the files of files.json. Run by `make oracle`.
"""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent


def playbook(calls: list[str]) -> list[dict[str, object]]:
    tasks: list[dict[str, object]] = [
        {'debug': {'msg': '{{ [' + call + '] }}'}, 'register': f'r{index}', 'ignore_errors': True}
        for index, call in enumerate(calls)
    ]
    results = ', '.join(
        f"{{'fails': true}} if r{index}.failed else r{index}.msg[0]" for index in range(len(calls))
    )
    tasks.append({'copy': {'content': '{{ [' + results + '] | to_json }}', 'dest': './results'}})
    variables = {'v': 'V', 'ansible_python_interpreter': sys.executable}
    return [{'hosts': 'localhost', 'gather_facts': False, 'vars': variables, 'tasks': tasks}]


def main() -> None:
    calls = (HERE / 'calls.txt').read_text().splitlines()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for path, text in json.loads((HERE / 'files.json').read_text()).items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        (folder / 'play.yml').write_text(json.dumps(playbook(calls)))
        command = [sys.executable, '-m', 'ansible', 'playbook', 'play.yml']
        subprocess.run(command, cwd=folder, input=b'', capture_output=True, check=True)
        results = json.loads((folder / 'results').read_text())
    rows = [f'  {json.dumps(call)}: {json.dumps(result)}' for call, result in zip(calls, results)]
    (HERE / 'answers.json').write_text('{\n' + ',\n'.join(rows) + '\n}\n')


if __name__ == '__main__':
    main()
