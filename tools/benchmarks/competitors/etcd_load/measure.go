// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// An operation returns when it is complete. Each loop of a load repeats its own.
type operation func()

// The names are those of `atomix bench`.
type figures map[string]interface{}

// forEach calls act for 0 to count-1, for at most 64 of them at a time.
func forEach(count int, act func(int)) {
	const width = 64
	together(width, func(first int) {
		for i := first; i < count; i += width {
			act(i)
		}
	})
}

func together(count int, act func(int)) {
	var all sync.WaitGroup
	all.Add(count)
	for i := 0; i < count; i++ {
		go func(i int) {
			defer all.Done()
			act(i)
		}(i)
	}
	all.Wait()
}

// sumOfStat adds up fields of /proc/PID/stat of all servers. They have the numbers of proc(5).
func sumOfStat(numbers ...int) (sum float64) {
	for _, pid := range strings.FieldsFunc(*pids, func(c rune) bool { return c == ',' }) {
		text, err := os.ReadFile("/proc/" + pid + "/stat")
		check(err)
		afterName := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
		for _, number := range numbers {
			value, err := strconv.ParseFloat(afterName[number-3], 64)
			check(err)
			sum += value
		}
	}
	return sum
}

func serverCPUSeconds() float64 {
	const userTicks, systemTicks, ticksPerSecond = 14, 15, 100
	return sumOfStat(userTicks, systemTicks) / ticksPerSecond
}

func serverMemoryBytes() float64 {
	const residentPages = 24
	return sumOfStat(residentPages) * float64(os.Getpagesize())
}

// measure starts operations for so long, and waits for the last ones. So it counts only whole
// operations and all of their cost, however long one takes. Without loops it only waits.
func measure(loops []operation, length time.Duration) figures {
	began, cpuBefore := time.Now(), serverCPUSeconds()
	ofLoop := make([][]float64, len(loops))
	together(len(loops), func(i int) {
		for start := time.Now(); start.Sub(began) < length; start = time.Now() {
			loops[i]()
			ofLoop[i] = append(ofLoop[i], time.Since(start).Seconds()*1e6)
		}
	})
	time.Sleep(length - time.Since(began))
	elapsed, cpu := time.Since(began).Seconds(), serverCPUSeconds()-cpuBefore
	var micros []float64
	for _, each := range ofLoop {
		micros = append(micros, each...)
	}
	sort.Float64s(micros)
	result := figures{
		"system": "etcd", "op": *workName, "outstanding": *outstanding, "ops": len(micros), "seconds": elapsed,
		"rate": float64(len(micros)) / elapsed, "server_cores": cpu / elapsed, "server_memory_bytes": serverMemoryBytes(),
		"errors": atomic.LoadInt64(&lostSessions),
	}
	if len(micros) > 0 {
		result["server_cpu_us_per_op"] = cpu * 1e6 / float64(len(micros))
		for name, part := range map[string]float64{"p50_us": 0.5, "p90_us": 0.9, "p99_us": 0.99, "p999_us": 0.999} {
			result[name] = micros[int(part*float64(len(micros)))]
		}
	}
	return result
}
