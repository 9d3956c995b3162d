# SPDX-License-Identifier: Apache-2.0
"""Compose projects: what their containers see, when they start and stop, and what is refused."""

import json
import os
import random
import re
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path
from unittest import mock

from images import file, programs
from projects import CALM, ProjectTest, script
from systems import BAD_ARGUMENTS, INVALID, SIM, UNKNOWN, VALID

POWER_CUTS = {"time": "3s", "faults": "power-cut"}
# It changes the files of `tree` in each way, and shows the result.
CHANGES = """cd tree
echo more >> a; rm b; mv c d/c; ln a hard; chmod 600 d/e; mv d moved; mkdir d; rm -r f; mkdir f; mv moved/e g; ln -s g soft
ls -AR; cat a hard g soft moved/c; stat -c '%n %a' g; rm missing; mkdir moved"""
TREE = {"a": b"a\n", "b": b"b\n", "c": b"c\n", "d/e": b"e\n", "d/kept": b"", "f/old/x": b"", "g": b"g\n"}


def owned(name, user, mode, kind=tarfile.REGTYPE):
    entry, content = file(name, mode=mode)
    entry.uid, entry.gid, entry.type = user, user + 1, kind
    return entry, content


def volume(source, target, kind="volume", **keys):
    return {"type": kind, "source": str(source), "target": target, **keys}


class Files(ProjectTest):
    def write_tree(self):
        for name, content in TREE.items():
            (self.folder / "tree" / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / "tree" / name).write_bytes(content)

    def test_the_root_and_a_bind_change_as_real_files_do_and_their_sources_do_not(self):
        self.write_tree()
        self.write_image("base", [file(f"tree/{name}", content, 0o644) for name, content in TREE.items()])
        in_root = self.lines_of(CHANGES)
        self.assertEqual(self.lines_of(CHANGES), in_root)
        in_bind = self.lines_of(f"cd /new; {CHANGES}", volumes=[volume(self.folder / "tree", "/new/tree", "bind")])
        real = subprocess.run(["sh", "-c", CHANGES], cwd=self.folder, env={"PATH": "/usr/bin"}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
        self.assertEqual(in_root, real.splitlines())
        self.assertEqual(in_bind, in_root)

    def test_a_power_cut_never_brings_back_or_harms_a_file_of_the_image(self):
        self.write_image("base", [file("etc/replaced", b"old\n"), file("etc/kept", b"kept\n"), file("etc/removed")])
        text = """echo '>' $(cat /etc/kept /etc/replaced) $(ls /etc/removed 2>/dev/null)
                  echo new > /etc/next; sync /etc/next; mv /etc/next /etc/replaced; rm -f /etc/removed; sync /etc; chmod 600 /etc/kept"""
        self.write({"db": script(text)}, {**POWER_CUTS, "disk": "posix"})
        seen = [self.said_by("db", self.play("--seed", seed, "--trace")) for seed in range(1, 7)]
        self.assertEqual({lines[0] for lines in seen}, {"kept old /etc/removed"})
        self.assertEqual({line for lines in seen for line in lines[2:]}, {"kept new"})

    def test_files_that_the_setup_has_not_synced_survive_in_most_runs(self):
        self.write({"db": script("[ -e /marked ] || { echo x > /first; touch /marked; sync /marked /; }; [ -s /first ] || echo LOST")},
                   {**POWER_CUTS, "disk": "posix", "services": {"db": {"never": "LOST", "strict": False}}})
        said = self.play("--seeds", "1..40", "--json", "results.json", "--shrink-tries", 1, code=INVALID)
        skipped = int(re.search(r"disks not synced after the setup (\d+)", said)[1])
        self.assertLessEqual(int(re.search(r"failure in (\d+) of 40", said)[1]), skipped)
        self.assertLess(skipped, 12)

    def test_a_tmpfs_is_empty_at_each_start_and_read_only_mounts_are(self):
        self.write_tree()
        text = """echo '>' $(ls /cache) $(cat /run/secrets/key); touch /cache/x
                  touch /conf/x /x 2>&1 | while read -r l; do echo "> $l"; done"""
        self.write({"db": script(text, tmpfs=["/cache:size=1m"], read_only=True, secrets=[{"source": "key"}],
                                 volumes=[volume(self.folder / "tree", "/conf", "bind", read_only=True)])},
                   {"time": "3s", "faults": "kill"}, secrets={"key": {"file": str(self.folder / "tree/a")}})
        lines = self.said_by("db", self.play("--trace"))
        self.assertGreater(lines.count("a"), 1)
        self.assertEqual(set(lines), {"a", *(f"touch: cannot touch '{path}': Read-only file system" for path in ("/conf/x", "/x"))})

    def test_a_shared_volume_has_one_content_and_its_locks_hold_between_services(self):
        add = "flock {0}/lock sh -c 'n=$(cat {0}/n || echo 0); sleep 0.2; echo $((n + 1)) > {0}/n; echo \"> $n\"'"
        for kind, source in (("volume", "both"), ("bind", self.folder / "images"), ("bind", f"/tmp/{self.folder.name}-missing")):
            self.write({name: script(add.format(f"/{name}"), volumes=[volume(source, f"/{name}", kind)]) for name in "abc"})
            trace = self.play("--trace")
            self.assertEqual(sorted(self.said_by("[abc]", trace)), ["0", "1", "2"])
        self.assertFalse((self.folder / "images/n").exists())

    def test_mounts_of_the_same_files_show_each_other_s_changes(self):
        self.write_tree()
        outer, inner = volume(self.folder / "tree", "/v", "bind"), volume("./tree/d/", "/v/d", "bind")
        names = {"one": {"name": "same"}, "two": {"name": "same"}}
        for first, second in ((outer, inner), (inner, outer), (volume("one", "/v"), volume("two", "/v")),
                              (outer, volume("tree/d/e", "/v/d/e", "bind", read_only=True))):
            self.write({"a": script("mkdir -p /v/d; echo new > /v/d/e", volumes=[first]),
                        "b": script("sleep 0.05; echo '>' $(cat /v/d/e)", volumes=[second])}, volumes=names)
            self.assertEqual(self.said_by("b", self.play("--trace")), ["new"])

    def test_a_working_directory_follows_the_rename_of_another_service(self):
        self.write({"a": script("mkdir /a/d; cd /a/d; sleep 0.06; touch g; echo '>' /a/*/g", volumes=[volume("both", "/a")]),
                    "b": script("sleep 0.03; mv /b/d /b/e", volumes=[volume("both", "/b")])})
        self.assertEqual(self.said_by("a", self.play("--trace")), ["/a/e/g"])

    def play_beside_neighbour(self, sync, neighbour, *flags, code, never="LOST"):
        """The writer counts in a shared volume, and keeps a durable copy of its count."""
        writer = f"""touch /v/log /count; sync /v /v/log /count /; [ "$(cat /v/log)" = "$(cat /count)" ] || [ -e /dirty ] || echo LOST
                     touch /dirty; sync /; cat /v/log > /count; while sleep 0.1; do touch /dirty; sync /; echo x >> /v/log; {sync}
                     echo x >> /count; sync /count; rm /dirty; sync /; done"""
        mounts = [volume("both", "/v")]
        self.write({"db": script(writer, volumes=mounts), "other": script(neighbour, volumes=mounts)},
                   {**POWER_CUTS, "services": {"db": {"never": never}, "other": {"never": "LOST|rror", "faults": False}}})
        return self.play("--seeds", "1..4", *flags, code=code)

    def test_a_shared_volume_loses_what_its_writer_has_not_synced(self):
        holds_removed = "touch /v/own; exec 3< /v/own; rm /v/own"
        for neighbour in ("", "sleep 0.5; exec 3< /v/log; while sleep 0.7; do cat <&3; done", holds_removed):
            self.assertIn("LOST", self.play_beside_neighbour("", neighbour, code=INVALID))
        for sync in ("sync /v/log", "sync", "sync -f /v/log"):
            self.play_beside_neighbour(sync, "", code=VALID)

    def test_a_file_that_another_node_has_mapped_protects_no_other(self):
        (self.folder / "map.py").write_text("""import mmap, os, time
file = os.open("/v/mapped", os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 1)
view = mmap.mmap(file, 1)
print("mapped", flush=True)
while view[0] < 255:
    view[0] += 1
    time.sleep(0.1)
""")
        (self.folder / "system.toml").write_text("""time = "3s"\nfaults = "power-cut"
            [role.other]\nmounts."/v" = {shared = "v"}\ncommand = "exec /usr/bin/python3 -S map.py"\nready = "mapped"\nfaults = false
            [role.db]\nmounts."/v" = {shared = "v"}\ndepends_on = {other = "ready"}\ncommand = "while sleep 0.2; do echo >> /v/log; done"
            """)
        done = subprocess.run([SIM, "sim", "--system", "system.toml", "--seeds", "1..4"], cwd=self.folder, capture_output=True, text=True)
        self.assertRegex(done.stdout, r"^valid(?s:.*) [1-9]\d* power cuts lost changes")

    def test_a_power_cut_spares_what_other_nodes_have_written_or_seen_in_a_shared_volume(self):
        writes = "n=0; while echo $n > /v/own; sleep 0.3; do [ $(cat /v/own) = $n ] || echo LOST; n=$((n + 1)); done"
        reads = """sleep 0.5; exec 3< /v/log; n=0
                   while sleep 0.3; do now=$({}); [ $now -ge $n ] || echo LOST; n=$now; done"""
        keeps = "echo kept > /v/own; exec 3< /v/own; rm /v/own; sleep 2.9; read -r l <&3; [ $l = kept ] || echo LOST"
        for neighbour in (writes, keeps, reads.format("stat -c %s /v/log"), reads.format("stat -c %s - <&3")):
            self.play_beside_neighbour("", neighbour, "--twice", code=VALID, never="LOST!")

    def test_users_and_owners_are_those_of_the_image(self):
        self.write_image("base", [owned("home/app", 70, 0o700, tarfile.DIRTYPE), owned("secret", 5, 0o600)], User="app")
        self.assertEqual(self.lines_of("id; echo $HOME; touch ~/x /tmp/x /x; cat /secret; chown 0 ~/x; stat -c '%u %g %a' ~ ~/x"),
                         ["uid=70(app) gid=71(app) groups=71(app),72(logs)", "/home/app", "touch: cannot touch '/x': Permission denied",
                          "cat: /secret: Permission denied", "chown: changing ownership of '/home/app/x': Operation not permitted",
                          "70 71 700", "70 71 644"])
        self.assertEqual(self.lines_of("id -G", user="5:6", group_add=["logs", "9"]), ["6 72 9"])
        self.assertEqual(self.lines_of("chown app /secret; setpriv --reuid app --regid logs --clear-groups sh -c 'id; cat /secret'",
                                       user="0"),
                         ["uid=70(app) gid=72(logs) groups=72(logs)"])


class Hosts(ProjectTest):
    def test_services_have_their_names_and_addresses(self):
        self.write({"n1": script("sleep 0.1; echo '>' $(hostname) $NODE; for n in n1 first etcd0 db web test-etcd0-1; do "
                                 "echo '>' $(getent hosts $n | while read -r ip rest; do echo $ip; done); done",
                                 hostname="first", networks={"net": {"ipv4_address": "172.28.5.2"}}),
                    "etcd0": script("", networks={"net": {"aliases": ["db"]}}),
                    "web": script("", deploy={"replicas": 2})},
                   networks={"net": {"ipam": {"config": [{"subnet": "172.28.5.0/24"}]}}})
        self.assertEqual(self.said_by("n1", self.play("--trace")),
                         ["first", "172.28.5.2", "172.28.5.2", "172.28.5.3", "172.28.5.3", "10.0.0.3", "172.28.5.3"])

    def test_a_script_can_log_through_process_1(self):
        self.write({"db": script("(echo '> cron' > /proc/1/fd/1) > /dev/null")})
        self.assertEqual(self.said_by("db", self.play("--trace")), ["cron"])

    def test_a_plan_names_a_service(self):
        self.write({"n1": script("echo '> up'"), "n2": script("echo '> up'")}, {})
        (self.folder / "plan.toml").write_text('time = "3s"\n[[step]]\nat = "1s"\nkill = "n2"\nfor = "1s"\n')
        trace = self.play("--plan", "plan.toml", "--trace")
        self.assertEqual((self.said_by("n1", trace), self.said_by("n2", trace)), (["up"], ["up", "up"]))


class Lifecycle(ProjectTest):
    def test_a_service_waits_for_its_dependencies(self):
        self.write_image("slow", Healthcheck={"Test": ["CMD-SHELL", "test -e /up"], "Interval": 10**9})
        self.write({"a": script("echo '> a'", depends_on={"job": {"condition": "service_completed_successfully"}}),
                    "job": script("sleep 1; echo '> job'; exit 0", depends_on={"z": {"condition": "service_healthy"}}),
                    "z": script("sleep 5; echo '> z'; touch /up", image="slow")})
        self.assertEqual(self.said_by(r"\w+", self.play("--trace")), ["z", "job", "a"])

    def test_what_never_comes_fails_the_start_and_is_named(self):
        for job, words in ((script(""), "waits for job, which has not completed"),
                           (script("exit 3"), 'exits with code 3'),
                           (script("", healthcheck={"test": ["CMD", "cat", "/up"], "interval": "10s"}),
                            r"has not passed its health check(?s:.*)cat: /up: No such file")):
            condition = "service_healthy" if "healthcheck" in job else "service_completed_successfully"
            self.write({"a": script("", depends_on={"job": {"condition": condition}}), "job": job})
            self.assertRegex(self.play(code=INVALID), words)

    def test_a_service_must_be_healthy_after_the_faults(self):
        self.write({"db": script("touch /up; sleep 3; rm /up", healthcheck={"test": ["CMD", "cat", "/up"], "interval": "1s"})},
                   {**CALM, "time": "3s"})
        self.assertRegex(self.play(code=INVALID), '"guests recover" is violated(?s:.*)fails its health check')

    def test_a_server_that_stays_down_never_passes(self):
        for text in ("exit 0", "[ -e /started ] && exit 0; touch /started"):
            self.write({"db": script(text, healthcheck={"test": ["CMD", "id"], "interval": "1s"})}, {"time": "3s", "faults": "kill"})
            self.assertIn("exits with code 0, and stays down", self.play(code=INVALID))

    def test_a_service_with_a_port_is_a_server(self):
        for keys in ({"expose": ["80"]}, {"ports": [{"target": 80}]}):
            self.write({"db": script("exit 0", **keys)})
            self.assertIn("exits with code 0, and stays down", self.play(code=INVALID))

    def test_a_service_that_has_listened_is_a_server(self):
        self.write_image("base", [*programs("/usr/bin/redis-server"), file("etc/ld.so.cache", Path("/etc/ld.so.cache").read_bytes())])
        self.write({"db": script("[ -e /started ] && exit 0; touch /started; exec redis-server")}, {"time": "3s", "faults": "kill"})
        self.assertIn("exits with code 0, and stays down", self.play(code=INVALID))
        self.write({"db": script("[ -e /started ] && exit 0; touch /started")}, {"time": "3s", "faults": "kill"})
        self.assertIn("counts as a job that has completed", self.play())

    def test_a_healthy_service_passes_with_any_timing_of_its_check(self):
        late = "sleep 10; echo '#!/bin/sh' > /check; chmod +x /check"
        for interval in ("100ms", "30s", "2m"):
            self.write({"db": script(late, healthcheck={"test": ["CMD", "/check"], "interval": interval, "start_period": "20s"})})
            self.play()

    def test_the_restart_policy_decides_what_follows_an_exit(self):
        own = {**CALM, "time": "8s", "services": {"db": {"strict": False}}}
        for restart, status, starts, code in (("no", 0, 1, VALID), ("on-failure", 0, 1, VALID), ("no", 1, 1, INVALID),
                                              ("on-failure:2", 1, 3, INVALID)):
            self.write({"db": script(f"echo '> up'; sleep 1.5; exit {status}", restart=restart)}, own)
            trace = self.play("--trace", code=code)
            self.assertEqual(len(self.said_by("db", trace)), starts)
            self.assertEqual("stays down, because" in trace, code == INVALID)

    def test_only_the_first_process_gets_the_stop_signal(self):
        self.write_image("base", StopSignal="SIGUSR1")
        text = "trap 'echo \"> {0}\"; exit' {0}; sh -c 'trap \"echo \\> child\" {0}; sleep 1000 & wait' & wait"
        self.write({"a": script(text.format("USR1")), "b": script(text.format("HUP"), stop_signal="SIGHUP"),
                    "c": script("trap '' USR1", stop_grace_period="1m30s")})
        trace = self.play("--trace")
        self.assertEqual(sorted(self.said_by("[ab]", trace)), ["HUP", "USR1"])
        self.assertIn("c has not ended 90 s (stop_timeout) after SIGUSR1", trace)

    def test_an_entry_point_and_a_command_combine_as_in_docker(self):
        shows = ["sh", "-c", 'echo ">" "$PWD" "$A" "$@"; exec sleep 1000', "sh"]
        self.write_image("base", Entrypoint=shows, Cmd=["of image"], Env=["A=1"], WorkingDir="/etc")
        own = [each.replace("$", "$$") for each in shows]
        for keys, line in (({}, "/etc 1 of image"), ({"command": ["it's", "$$A"]}, "/etc 1 it's $A"), ({"command": []}, "/etc 1"),
                           ({"entrypoint": own, "environment": {"A": "$$", "B": None}, "working_dir": "/new/dir"}, "/new/dir $"),
                           ({"environment": {"A": None}}, "/etc  of image")):
            self.write({"db": {"image": "docker.io/library/base:latest", **keys}})
            self.assertEqual(self.said_by("db", self.play("--trace")), [line])


class Input(ProjectTest):
    def refusal(self, keys, own=CALM, **others):
        self.write({"db": {**script(""), **keys}, **others}, own)
        return self.play(code=BAD_ARGUMENTS)

    def test_an_error_names_the_service_and_the_key(self):
        loop = {"depends_on": {"db": {"condition": "service_started"}}}
        fixed = {"networks": {"net": {"ipv4_address": "10.1.1.1"}}}
        for keys, place in (({"privileged": True}, "privileged"),
                            ({"deploy": {"resources": {"limits": {"cpus": 1}}}}, "deploy.resources.limits"),
                            ({"command": "sleep 1"}, "command"), ({"user": "nobody"}, "user"), ({"image": "none"}, "image"),
                            ({"stop_signal": "SIGNONE"}, "stop_signal"), ({"restart": "often"}, "restart"), (loop, "depends_on"),
                            ({"healthcheck": {"test": ["CMD", "id"], "interval": "soon"}}, "healthcheck.interval"),
                            ({"volumes": [volume("/run/missing.sock", "/x", "bind")]}, "volumes"),
                            ({"x-atomix": {"never": "x"}}, "x-atomix"),
                            ({"volumes": [volume("missing", "/opt/antithesis/test/v1", "bind")]}, "volumes"),
                            ({"volumes": [volume("v", "/v", volume={"nocopy": True})]}, "volumes"),
                            ({**fixed, "scale": 2}, "networks"), ({"platform": "linux/arm64"}, "platform")):
            self.assertIn(f"compose.json, service db, key {place}: ", self.refusal(keys))
        self.assertIn("service e, key networks: addresses: db has 10.1.1.1 too", self.refusal(fixed, e=script("", **fixed)))
        waits = script("", depends_on={"db": {"condition": "service_healthy"}})
        self.assertRegex(self.refusal({}, e=waits), "service e, key depends_on: db has no health check")
        self.assertRegex(self.refusal({"cap_add": ["NET_ADMIN"]}, e=script("", sysctls={"a": "1"})), "key cap_add; service e, key sysctls")
        self.assertIn("key x-atomix.services.db.calls", self.refusal({}, {"services": {"db": {"calls": "none"}}}))
        self.assertIn("key x-atomix.services.web: the project has no", self.refusal({}, {"services": {"web": {}}}))
        self.assertIn("key x-atomix.tiem", self.refusal({}, {"tiem": "1s"}))

    def test_a_test_command_that_would_never_run_is_refused(self):
        for folder in ("v1", "orders", "v1/orders/more"):
            self.write_image("base", [file(f"opt/antithesis/test/{folder}/first_a")])
            self.assertIn(f"{folder}/first_a' would never run", self.refusal({}))

    def test_mutated_projects_never_crash(self):
        project = {"services": {"db": script("", volumes=[volume("v", "/v")], depends_on={},
                                             healthcheck={"test": ["CMD", "id"], "retries": 1},
                                             networks={"n": {"aliases": ["a"]}}, deploy={"replicas": 1}, ulimits={"nofile": 99})},
                   "networks": {"n": {"ipam": {"config": [{"subnet": "10.1.0.0/16"}]}}}, "x-atomix": {**CALM, "date": "2030-01-01"}}
        rng = random.Random(1)
        for _ in range(120):
            changed = part = json.loads(json.dumps(project))
            while isinstance(inner := part[key := rng.choice(list(part) if isinstance(part, dict) else range(len(part)))], dict | list) \
                    and inner and rng.random() < 0.85:
                part = inner
            part[key] = rng.choice([None, -1, 2**63, 1.5, True, "", "\0", "/", [], [[]], {}, {"": None}])
            (self.folder / "compose.json").write_text(json.dumps(changed))
            done = subprocess.run([SIM, "sim", "--compose", "compose.json", "--images", "images", "--time", "100ms"], cwd=self.folder,
                                  capture_output=True, text=True, timeout=60)
            self.assertIn(done.returncode, (VALID, INVALID, UNKNOWN, BAD_ARGUMENTS), (changed, done.stderr))

    def test_shards_count_only_with_the_same_project_and_images(self):
        def shard(part, name="compose.json"):
            self.play("--seeds", "1..2", "--out", "out", "--shard", part, file=name)

        def merge():
            return subprocess.run([SIM, "sim", "merge", self.folder / "out"], capture_output=True).returncode

        self.write({"db": script("")})
        shard("1/2")
        self.write_image("base", Env=["A=1"])
        shard("2/2")
        self.assertEqual(merge(), UNKNOWN)
        (self.folder / "moved").mkdir()
        shutil.copy(self.folder / "compose.json", self.folder / "moved")
        shard("1/2", "moved/compose.json")
        self.assertEqual(merge(), VALID)

    def test_docker_gives_the_project_and_saves_each_image_once(self):
        self.write({"db": script("echo '> up'")})
        (self.folder / "images/base-image.tar").rename(self.folder / "saved.tar")
        (self.folder / "compose.yaml").write_text("services: {}\n")
        (self.folder / "docker").write_text('#!/bin/sh\necho "$@" >> calls\ncase "$*" in *json) cat compose.json;; '
                                            'image*) echo sha256:12;; save*) cp saved.tar "$3";; esac\n')
        (self.folder / "docker").chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}", XDG_CACHE_HOME=str(self.folder / "cache")):
            for _ in range(2):
                self.assertEqual(self.said_by("db", self.play("--trace", file="compose.yaml")), ["up"])
        calls = (self.folder / "calls").read_text()
        self.assertIn("compose -f compose.yaml config --format json", calls)
        self.assertEqual(calls.count("save -o"), 1)

    def test_a_system_file_has_the_same_keys(self):
        shutil.copy(self.folder / "images/base-image.tar", self.folder / "base.tar")
        (self.folder / "system.toml").write_text("""time = "100ms"\nfaults = "none"
            [role.etcd]\nimage = "base.tar"\nnames = ["etcd0"]\naddresses = ["10.5.5.5"]\nuser = "app"\nmounts."/x" = {shared = "x"}
            command = "id -un > /x/user; sleep 1000"\nhealth = {command = "test -s /x/user", interval = "1s"}
            [role.client]\nimage = "base.tar"\nmounts."/y" = {shared = "x"}\ndepends_on = {etcd = "ready"}\nrestart = "no"
            command = "touch /etc/new && echo '>' $(cat /y/user) $(getent hosts etcd0)"
            """)
        trace = subprocess.run([SIM, "sim", "--system", "system.toml", "--trace"], cwd=self.folder, capture_output=True, text=True,
                               check=True)
        self.assertEqual(self.said_by("client1", trace.stdout), ["app 10.5.5.5 etcd0"])


if __name__ == "__main__":
    unittest.main()
