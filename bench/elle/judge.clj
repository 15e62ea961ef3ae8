;; What Elle says of histories, for compare.ts. Each line that comes in is a map of what is to be checked:
;; {:workload :append, :events [{:process 0, :type :invoke, :f :txn, :value [[:append "x" 1]]} ...]}, or, in place of the
;; events, the :file that has them. The line that goes out has for each level what Elle says, and the anomalies it names.
(require '[clojure.edn :as edn]
         '[clojure.java.io :as io]
         '[clojure.string :as str]
         '[elle.list-append :as append]
         '[elle.rw-register :as register]
         '[jepsen.history :as history])

;; The levels are `mainLevels`, in their order. Of registers Elle infers as much as each level allows.
(def levels
  [[:strict-serializable {:wfr-keys? true :linearizable-keys? true}]
   [:serializable {:wfr-keys? true}]
   [:snapshot-isolation {:wfr-keys? true}]
   [:read-atomic {}]
   [:monotonic-atomic-view {}]
   [:read-committed {}]])

(defn forms [file]
  (with-open [reader (java.io.PushbackReader. (io/reader file) 65536)]
    (let [all (vec (take-while #(not= ::end %) (repeatedly #(edn/read {:eof ::end :default (fn [_ form] form)} reader))))]
      (if (map? (first all)) all (vec (first all))))))

(defn verdict [check events [level options]]
  (try
    (let [{:keys [valid? anomaly-types]} (check (assoc options :consistency-models [level]) events)]
      (str/join " " (cons valid? (map name anomaly-types))))
    (catch Throwable error (str "failed " (str/replace (str error) #"\s+" " ")))))

(doseq [line (line-seq (io/reader *in*))]
  (let [{:keys [workload events file]} (edn/read-string line)
        started (System/nanoTime)
        events (history/history (filter (comp integer? :process) (map #(update % :process (fnil identity 0)) (or events (forms file)))))
        read (System/nanoTime)
        check (if (= workload :append) append/check register/check)
        verdicts (mapv #(verdict check events %) (if file (take 1 levels) levels))]
    (println (str/join "\t" (concat verdicts [(quot (- read started) 1000000) (quot (- (System/nanoTime) read) 1000000)])))
    (flush)))
(shutdown-agents)
